/** Turns the model answer in Go into a Raft with the interface of MIT's course, in the layouts of three years. */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { readDocument } from "../../../../test/documents.ts";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";

/** A pattern that must match, and its replacement. */
export type Change = readonly [RegExp | string, string];

const courseInterface = `
type ApplyMsg struct {
	CommandValid, SnapshotValid               bool
	Command                                   any
	Snapshot                                  []byte
	CommandIndex, SnapshotIndex, SnapshotTerm int
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	r := &Raft{ends: peers, me: me, persister: persister, role: follower, votedFor: -1}
	for peer := range peers {
		if peer != me {
			r.peers = append(r.peers, peer)
		}
	}
	r.hasCommitted = sync.NewCond(&r.mu)
	r.load()
	r.resetElectionTimer()
	go r.runElectionTimer()
	go r.runApplier(applyCh, r.base)
	return r
}

func (r *Raft) GetState() (int, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.currentTerm, r.role == leader
}

func (r *Raft) runApplier(applyCh chan ApplyMsg, applied int) {
	for {
		r.mu.Lock()
		for applied >= r.commitIndex {
			r.hasCommitted.Wait()
		}
		message := ApplyMsg{SnapshotValid: true, Snapshot: r.snapshot, SnapshotIndex: r.base, SnapshotTerm: r.baseTerm}
		if applied >= r.base {
			message = ApplyMsg{CommandValid: true, Command: r.log[applied-r.base].Command, CommandIndex: applied + 1}
		}
		applied = max(applied+1, r.base)
		r.mu.Unlock()
		applyCh <- message
	}
}

func (r *Raft) Snapshot(index int, snapshot []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.compact(index, r.termAt(index), snapshot)
}

func (r *Raft) compact(index, term int, snapshot []byte) {
	if index <= r.base {
		return
	}
	if r.termAt(index) == term {
		r.log = r.entriesAfter(index)
	} else {
		r.log = nil
	}
	r.base, r.baseTerm, r.snapshot = index, term, snapshot
	r.commit(index)
	r.save()
}
`;

const fields = `ends []*labrpc.ClientEnd
	me int
	peers []int
	persister *Persister
	hasCommitted *sync.Cond
	base, baseTerm int
	snapshot []byte
`;

const persistence = `type Saved struct {
	CurrentTerm, VotedFor, Base, BaseTerm int
	Log []Entry
}

func (r *Raft) save() {
	var state bytes.Buffer
	labgob.NewEncoder(&state).Encode(Saved{r.currentTerm, r.votedFor, r.base, r.baseTerm, r.log})
	r.persister.SaveStateAndSnapshot(state.Bytes(), r.snapshot)
}

func (r *Raft) load() {
	var saved Saved
	if labgob.NewDecoder(bytes.NewReader(r.persister.ReadRaftState())).Decode(&saved) == nil {
		r.currentTerm, r.votedFor, r.log = saved.CurrentTerm, saved.VotedFor, saved.Log
		r.base, r.baseTerm, r.commitIndex, r.snapshot = saved.Base, saved.BaseTerm, saved.Base, r.persister.ReadSnapshot()
	}
}
`;

/** A call of AppendEntries carries the snapshot if the follower needs it. */
const toCourse: readonly Change[] = [
  ["package main", "package raft"],
  ['"math/rand"', '"bytes"\n\t"math/rand"\n\t"6.824/labgob"\n\t"6.824/labrpc"'],
  ["Command Request", "Command any"],
  ["node *Node\n", fields],
  [/\tstore +Store\n/, ""],
  [/^func main\(\).*?go r\.runElectionTimer\(\)\n\}\n/ms, courseInterface],
  [/^type Saved struct.*?saved\.Log\n\}\n/ms, persistence],
  [/(votedFor|peer|voter|[cC]andidateID)( +)string/g, "$1$2int"],
  [/map\[string\]/g, "map[int]"],
  [/votedFor (==?) ""/g, "votedFor $1 -1"],
  ["r.node.IDs", "r.ends"],
  [/r\.node\.Peers/g, "r.peers"],
  [/r\.node\.Call\(peer, "(.*) != nil/g, '!r.ends[peer].Call("Raft.$1'],
  ["Submit(request Request) Reply", "Start(request any) (int, int, bool)"],
  [/return Refuse\(.*/, "return 0, 0, false"],
  [/return nil \/\/.*/, "return r.lastIndex(), r.currentTerm, true"],
  [/r\.node\.ID/g, "r.me"],
  [
    /\tfor r\.commitIndex < index \{.*?\n\t\}\n/s,
    "\tr.commitIndex = max(r.commitIndex, index)\n\tr.hasCommitted.Signal()\n",
  ],
  ["return len(r.log)", "return r.base + len(r.log)"],
  ["if index < 1 ||", "if index == r.base {\n\t\treturn r.baseTerm\n\t}\n\tif index < r.base ||"],
  [/r\.log\[(index-1|index|:from-1)(:?)\]/g, "r.log[$1-r.base$2]"],
  ["LeaderCommit int", "LeaderCommit int\n\tSnapshot []byte"],
  [
    "prevLogIndex := r.nextIndex[peer] - 1",
    "prevLogIndex := r.nextIndex[peer] - 1\n\tvar snapshot []byte\n\tif prevLogIndex < r.base {\n\t\tprevLogIndex, snapshot = r.base, r.snapshot\n\t}",
  ],
  ["LeaderCommit: r.commitIndex,", "LeaderCommit: r.commitIndex,\n\t\tSnapshot: snapshot,"],
  [
    "\tif r.termAt(args.PrevLogIndex) != args.PrevLogTerm {",
    "\tif args.Snapshot != nil {\n\t\tr.compact(args.PrevLogIndex, args.PrevLogTerm, args.Snapshot)\n\t}\n\tif args.PrevLogIndex >= r.base && r.termAt(args.PrevLogIndex) != args.PrevLogTerm {",
  ],
  ["; entry.Term != r.termAt(index)", "; index > r.base && entry.Term != r.termAt(index)"],
];

/** Stand where the course has its files, and would not compile. */
const tests = 'package raft\n\nimport "testing"\n\nvar broken testing.Missing\n';
const persister = "package raft\n\ntype Persister struct{ broken Missing }\n";

const layouts = {
  2020: (raft: string) => ({
    "raft/raft.go": changed(raft, [
      [/"6\.824/g, '"..'],
      [/^func \(r \*Raft\) Snapshot\(/m, "func (r *Raft) trim("],
    ]),
    "raft/config.go": tests,
    "raft/persister.go": persister,
  }),
  2021: (raft: string) => ({
    "go.mod": "module 6.824\n\ngo 1.21\n",
    "raft/raft.go": `${raft}\nfunc (r *Raft) CondInstallSnapshot(term, index int, snapshot []byte) bool { return true }\n`,
    "raft/config.go": tests,
    "raft/persister.go": persister,
  }),
  2025: (raft: string) => ({
    "go.mod": "module 6.5840\n\ngo 1.22\n\nrequire example.invalid/checker v1.0.0\n",
    "raftapi/raftapi.go": `package raftapi\n\ntype Raft interface{ GetState() (int, bool) }\n${/^type ApplyMsg.*?^\}/ms.exec(raft)}\n`,
    "raft1/raft.go": changed(raft, [
      ['"6.824/labgob"', '"6.824/labgob"\n\t"6.824/raftapi"\n\t"6.824/tester1"'],
      [/"6\.824/g, '"6.5840'],
      [/^type ApplyMsg.*?^\}/ms, ""],
      ["ApplyMsg) *Raft", "ApplyMsg) raftapi.Raft"],
      [/ApplyMsg/g, "raftapi.ApplyMsg"],
      [/\*Persister/g, "*tester.Persister"],
      ["SaveStateAndSnapshot", "Save"],
    ]),
    "raft1/test.go": tests,
    "raft1/server.go": "package raft\n\ntype rfsrv struct{ broken Missing }\n",
  }),
};

/** Writes the folder `src` of a year into `top`, and returns the Raft's folder in it. */
export function writeCourseRaft(
  year: keyof typeof layouts,
  changes: readonly Change[] = [],
  top = temporaryFolder(),
): string {
  const raft = changed(readDocument("docs/labs/19-your-own-raft/answer/raft.go").text, [...toCourse, ...changes]);
  for (const [name, text] of Object.entries(layouts[year](raft))) {
    mkdirSync(dirname(join(top, "src", name)), { recursive: true });
    writeFileSync(join(top, "src", name), text);
  }
  return join(top, "src", year === 2025 ? "raft1" : "raft");
}

function changed(source: string, changes: readonly Change[]): string {
  return changes.reduce((before, [pattern, text]) => {
    const after = before.replace(pattern, text);
    if (after === before) throw new Error(`The Raft lacks ${pattern}.`);
    return after;
  }, source);
}
