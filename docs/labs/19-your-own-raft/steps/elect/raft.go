// Your Raft. This file runs on every node. The names are those of Figure 2 of the paper; change whatever you like.
//
// One lock guards all state. No goroutine holds it while it waits, so whatever it knew before a call may be false afterwards.

package main

import (
	"math/rand"
	"sync"
	"time"
)

const (
	electionTimeout   = 300 * time.Millisecond // an election timeout is between this and twice this
	heartbeatInterval = 100 * time.Millisecond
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

	electionDeadline time.Time
}

func main() {
	Run(start)
}

// start runs at each start, also after a crash. It must return at once.
func start(node *Node) {
	r := &Raft{node: node, role: follower, store: Store{}}
	r.resetElectionTimer()
	node.Watch(&r.mu, func() { node.Report(r.role, r.currentTerm, r.votedFor, r.log, r.commitIndex) })
	node.Handle("RequestVote", r.RequestVote)
	node.Handle("AppendEntries", r.AppendEntries)
	node.Serve(r.Submit)
	go r.runElectionTimer()
}

func (r *Raft) majority() int {
	return len(r.node.IDs)/2 + 1
}

// isStill says whether this node is in the role and the term in which a goroutine began its work.
func (r *Raft) isStill(role string, term int) bool {
	return r.role == role && r.currentTerm == term
}

// observeTerm follows §5.1: any call or reply with a newer term makes its receiver a follower.
func (r *Raft) observeTerm(term int) {
	if term <= r.currentTerm {
		return
	}
	if r.role == leader {
		r.resetElectionTimer()
	}
	r.become(follower, term)
}

// Elections (§5.2)

type RequestVoteArgs struct {
	Term        int
	CandidateID string
}

type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}

func (r *Raft) resetElectionTimer() {
	r.electionDeadline = time.Now().Add(electionTimeout + time.Duration(rand.Int63n(int64(electionTimeout))))
}

// runElectionTimer is a goroutine. A deadline that it checks under the lock is safer than a time.Timer, which may end just
// before a heartbeat resets it.
func (r *Raft) runElectionTimer() {
	for range time.Tick(10 * time.Millisecond) {
		r.mu.Lock()
		if r.role != leader && time.Now().After(r.electionDeadline) {
			r.startElection()
		}
		r.mu.Unlock()
	}
}

func (r *Raft) startElection() {
	r.become(candidate, r.currentTerm+1)
	r.voteFor(r.node.ID)
	r.resetElectionTimer()
	args := RequestVoteArgs{Term: r.currentTerm, CandidateID: r.node.ID}
	// Each election has its own voters. The lock guards them too.
	voters := map[string]bool{}
	for _, peer := range r.node.Peers {
		go r.askForVote(peer, args, voters)
	}
	r.countVote(r.node.ID, voters)
}

// askForVote is a goroutine.
func (r *Raft) askForVote(peer string, args RequestVoteArgs, voters map[string]bool) {
	var reply RequestVoteReply
	if r.node.Call(peer, "RequestVote", args, &reply) != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(reply.Term)
	if r.isStill(candidate, args.Term) && reply.VoteGranted {
		r.countVote(peer, voters)
	}
}

func (r *Raft) countVote(voter string, voters map[string]bool) {
	voters[voter] = true
	if len(voters) < r.majority() {
		return
	}
	r.become(leader, r.currentTerm)
	go r.sendHeartbeats(r.currentTerm)
}

func (r *Raft) RequestVote(args RequestVoteArgs, reply *RequestVoteReply) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(args.Term)
	reply.Term = r.currentTerm
	isVoteFree := r.votedFor == "" || r.votedFor == args.CandidateID
	if args.Term == r.currentTerm && isVoteFree {
		r.voteFor(args.CandidateID)
		r.resetElectionTimer()
		reply.VoteGranted = true
	}
}

// Heartbeats, which will carry the entries in stage 2 (§5.3)

type AppendEntriesArgs struct {
	Term int
}

type AppendEntriesReply struct {
	Term int
}

// sendHeartbeats is a goroutine that ends with this leadership.
func (r *Raft) sendHeartbeats(term int) {
	for {
		r.mu.Lock()
		if !r.isStill(leader, term) {
			r.mu.Unlock()
			return
		}
		r.replicate()
		r.mu.Unlock()
		time.Sleep(heartbeatInterval)
	}
}

// replicate builds the arguments under the lock. Within the goroutine, this node might no longer lead.
func (r *Raft) replicate() {
	for _, peer := range r.node.Peers {
		go r.sendEntries(peer, AppendEntriesArgs{Term: r.currentTerm})
	}
}

// sendEntries is a goroutine.
func (r *Raft) sendEntries(peer string, args AppendEntriesArgs) {
	var reply AppendEntriesReply
	if r.node.Call(peer, "AppendEntries", args, &reply) != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(reply.Term)
}

func (r *Raft) AppendEntries(args AppendEntriesArgs, reply *AppendEntriesReply) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(args.Term)
	reply.Term = r.currentTerm
	if args.Term < r.currentTerm {
		return
	}
	r.become(follower, args.Term)
	r.resetElectionTimer()
}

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
