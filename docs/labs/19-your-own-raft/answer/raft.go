// Raft, as in Figure 2 of the paper and with its names, for a store of keys and values. "§" marks a section of the paper.
//
// One lock guards all state. No goroutine holds it while it waits, so whatever it knew before a call may be false afterwards.

package main

import (
	"math/rand"
	"slices"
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

	// Persistent state. Indexes start at 1, so the entry with index i is log[i-1].
	currentTerm int
	votedFor    string
	log         []Entry

	// Volatile state. After a restart, the store is rebuilt from the log as the commit index rises again.
	role             string
	commitIndex      int
	store            Store
	electionDeadline time.Time

	// By follower, and set anew whenever this node becomes leader.
	nextIndex  map[string]int // the next entry to send
	matchIndex map[string]int // the last entry that is known to match
}

func main() {
	Run(start)
}

// start runs at each start, also after a crash.
func start(node *Node) {
	r := &Raft{node: node, role: follower, store: Store{}}
	r.load()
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

func (r *Raft) lastIndex() int {
	return len(r.log)
}

func (r *Raft) termAt(index int) int {
	if index < 1 || index > r.lastIndex() {
		return 0
	}
	return r.log[index-1].Term
}

// entriesAfter returns a copy: a call reads its arguments without the lock, while the log may change.
func (r *Raft) entriesAfter(index int) []Entry {
	return slices.Clone(r.log[index:])
}

// isStill says whether this node is in the role and the term in which a goroutine began its work.
func (r *Raft) isStill(role string, term int) bool {
	return r.role == role && r.currentTerm == term
}

// Only the next four methods change the term, the vote, the log and the store, so that no change goes unsaved.

func (r *Raft) become(role string, term int) {
	if term > r.currentTerm {
		r.currentTerm = term
		r.votedFor = ""
		r.save()
	}
	r.role = role
}

func (r *Raft) voteFor(candidateID string) {
	r.votedFor = candidateID
	r.save()
}

// writeLog replaces everything from this index on.
func (r *Raft) writeLog(from int, entries ...Entry) {
	r.log = append(r.log[:from-1], entries...)
	r.save()
}

// commit applies the entries up to this index. The leader that received a request answers it.
func (r *Raft) commit(index int) {
	for r.commitIndex < index {
		r.commitIndex++
		entry := r.log[r.commitIndex-1]
		if entry.Command == (Request{}) {
			continue
		}
		reply := r.store.Execute(entry.Command)
		if r.isStill(leader, entry.Term) {
			r.node.Answer(entry.Command, reply)
		}
	}
}

// Saved is the persistent state.
type Saved struct {
	CurrentTerm int
	VotedFor    string
	Log         []Entry
}

func (r *Raft) save() {
	r.node.Save(Saved{CurrentTerm: r.currentTerm, VotedFor: r.votedFor, Log: r.log})
}

func (r *Raft) load() {
	var saved Saved
	r.node.Load(&saved)
	r.currentTerm, r.votedFor, r.log = saved.CurrentTerm, saved.VotedFor, saved.Log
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
	Term         int
	CandidateID  string
	LastLogIndex int
	LastLogTerm  int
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
	args := RequestVoteArgs{
		Term:         r.currentTerm,
		CandidateID:  r.node.ID,
		LastLogIndex: r.lastIndex(),
		LastLogTerm:  r.termAt(r.lastIndex()),
	}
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
	r.nextIndex, r.matchIndex = map[string]int{}, map[string]int{}
	for _, peer := range r.node.Peers {
		r.nextIndex[peer] = r.lastIndex() + 1
	}
	go r.sendHeartbeats(r.currentTerm)
}

func (r *Raft) RequestVote(args RequestVoteArgs, reply *RequestVoteReply) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(args.Term)
	reply.Term = r.currentTerm
	isVoteFree := r.votedFor == "" || r.votedFor == args.CandidateID
	// §5.4.1: a majority has each committed entry, so a candidate without it cannot win.
	lastTerm := r.termAt(r.lastIndex())
	isUpToDate := args.LastLogTerm > lastTerm || args.LastLogTerm == lastTerm && args.LastLogIndex >= r.lastIndex()
	if args.Term == r.currentTerm && isVoteFree && isUpToDate {
		r.voteFor(args.CandidateID)
		r.resetElectionTimer()
		reply.VoteGranted = true
	}
}

// Replication (§5.3)

type AppendEntriesArgs struct {
	Term         int
	PrevLogIndex int
	PrevLogTerm  int
	Entries      []Entry
	LeaderCommit int
}

type AppendEntriesReply struct {
	Term    int
	Success bool
	Index   int // after a refusal: the last index at which the logs may match
}

// Submit handles a client's request. Reads go through the log too: this node may have been replaced as leader without having noticed.
func (r *Raft) Submit(request Request) Reply {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.role != leader {
		return Refuse(TemporarilyUnavailable, r.node.ID+" is not the leader")
	}
	r.writeLog(r.lastIndex()+1, Entry{Term: r.currentTerm, Command: request})
	r.replicate()
	r.advanceCommitIndex()
	return nil // commit answers it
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

// replicate sends each follower the entries that it lacks. Without any, the call is a heartbeat.
func (r *Raft) replicate() {
	for _, peer := range r.node.Peers {
		r.replicateTo(peer)
	}
}

// replicateTo builds the arguments under the lock. Within the goroutine, this node might no longer lead.
func (r *Raft) replicateTo(peer string) {
	prevLogIndex := r.nextIndex[peer] - 1
	go r.sendEntries(peer, AppendEntriesArgs{
		Term:         r.currentTerm,
		PrevLogIndex: prevLogIndex,
		PrevLogTerm:  r.termAt(prevLogIndex),
		Entries:      r.entriesAfter(prevLogIndex),
		LeaderCommit: r.commitIndex,
	})
}

// sendEntries is a goroutine. Replies can overtake each other, and each proves only what its own call contained.
func (r *Raft) sendEntries(peer string, args AppendEntriesArgs) {
	var reply AppendEntriesReply
	if r.node.Call(peer, "AppendEntries", args, &reply) != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observeTerm(reply.Term)
	if !r.isStill(leader, args.Term) {
		return
	}
	if reply.Success {
		r.noteMatch(peer, args.PrevLogIndex+len(args.Entries))
	} else if reply.Index+1 < r.nextIndex[peer] {
		r.nextIndex[peer] = reply.Index + 1
		r.replicateTo(peer)
	}
}

func (r *Raft) noteMatch(peer string, index int) {
	r.matchIndex[peer] = max(r.matchIndex[peer], index)
	r.nextIndex[peer] = r.matchIndex[peer] + 1
	r.advanceCommitIndex()
}

func (r *Raft) advanceCommitIndex() {
	indexes := []int{r.lastIndex()}
	for _, peer := range r.node.Peers {
		indexes = append(indexes, r.matchIndex[peer])
	}
	slices.Sort(indexes)
	onMajority := indexes[len(indexes)-r.majority()]
	// §5.4.2, Figure 8: an entry of an older term can be replaced even if a majority has it.
	if r.termAt(onMajority) == r.currentTerm {
		r.commit(onMajority)
	}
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
	if r.termAt(args.PrevLogIndex) != args.PrevLogTerm {
		reply.Index = min(args.PrevLogIndex-1, r.lastIndex())
		return
	}
	// Only a conflict removes entries. A late call has fewer entries than the log, and must not shorten it.
	for offset, entry := range args.Entries {
		if index := args.PrevLogIndex + 1 + offset; entry.Term != r.termAt(index) {
			r.writeLog(index, args.Entries[offset:]...)
			break
		}
	}
	// Beyond the entries of this call, the log may still differ from the leader's.
	r.commit(min(args.LeaderCommit, args.PrevLogIndex+len(args.Entries)))
	reply.Success = true
}
