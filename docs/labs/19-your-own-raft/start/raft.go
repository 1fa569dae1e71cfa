// Your Raft. This file runs on every node. The names are those of Figure 2 of the paper; change whatever you like.
//
// One lock guards all state. No goroutine holds it while it waits, so whatever it knew before a call may be false afterwards.

package main

import (
	"sync"
)

const (
	follower  = "follower"
	candidate = "candidate"
	leader    = "leader"
)

// Entry is an entry of the log. In an entry of a leader's own, Command is the zero value.
type Entry struct {
	Term    int
	Command Request
}

// Raft is the state of one node. A method with a small first letter needs the lock, unless its comment says otherwise.
type Raft struct {
	node *Node
	mu   sync.Mutex

	currentTerm int
	votedFor    string  // empty if this node has not voted in this term
	log         []Entry // indexes start at 1, so the entry with index i is log[i-1]
	role        string
	commitIndex int
	store       Store
}

func main() {
	Run(start)
}

// start runs at each start, also after a crash. It must return at once.
func start(node *Node) {
	r := &Raft{node: node, role: follower, store: Store{}}
	node.Watch(&r.mu, func() { node.Report(r.role, r.currentTerm, r.votedFor, r.log, r.commitIndex) })
	node.Serve(r.Submit)
	// Stage 1 begins here: go r.runElectionTimer() starts a goroutine, in which you can use the package time as usual.
}

// Add a handler for each of your own calls. Only fields with a capital first letter are sent.
//
//	type PingArgs struct{ Term int }
//	type PingReply struct{ Term int }
//
//	func (r *Raft) Ping(args PingArgs, reply *PingReply) { ... } // takes the lock, and fills reply
//
// Register it in start:
//
//	node.Handle("Ping", r.Ping)
//
// Call each of r.node.Peers in a goroutine of its own, without the lock. An error means that no reply has arrived.
//
//	var reply PingReply
//	err := r.node.Call(peer, "Ping", args, &reply)

// Submit handles a client's request.
func (r *Raft) Submit(request Request) Reply {
	// Stage 2 begins here.
	return Refuse(TemporarilyUnavailable, r.node.ID+" is not the leader")
}

// Change the term, the vote, the log and the store only with the next four methods. Then it is easy to save them in stage 4.

func (r *Raft) become(role string, term int) {
	if term > r.currentTerm {
		r.currentTerm = term
		r.votedFor = ""
	}
	r.role = role
}

func (r *Raft) voteFor(candidateID string) {
	r.votedFor = candidateID
}

// writeLog replaces everything from this index on.
func (r *Raft) writeLog(from int, entries ...Entry) {
	r.log = append(r.log[:from-1], entries...)
}

// commit applies the entries up to this index. The leader that received a request answers it, so Submit can return nil.
func (r *Raft) commit(index int) {
	for r.commitIndex < index {
		r.commitIndex++
		entry := r.log[r.commitIndex-1]
		if entry.Command == (Request{}) {
			continue
		}
		reply := r.store.Execute(entry.Command)
		if r.role == leader && r.currentTerm == entry.Term {
			r.node.Answer(entry.Command, reply)
		}
	}
}
