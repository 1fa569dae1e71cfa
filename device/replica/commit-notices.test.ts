import { expect, test, vi } from "vitest";
import type { Append, Heartbeat } from "../raft/index.ts";
import { CommitNotices } from "./commit-notices.ts";

const numbers = { client: "c", request: 1, session: 1, firstPending: 1 };
const register = { type: "register", ...numbers } as const;
const report = (more: object) => ({ type: "query", ...numbers, machine: "tree", query: { op: "active", ...more } });

/** A leader of term 1 with its first entry and two followers. */
function startLeader() {
  const matches = { "pi-2": 0, "pi-3": 0 };
  const raft = {
    term: 1,
    commitIndex: 0,
    lastIndex: 1,
    followers: () => Object.entries(matches).map(([member, matchIndex]) => ({ member, matchIndex })),
    expedite: vi.fn(),
    commitNotice: (to: string) => ({ type: "heartbeat", to, commit: raft.commitIndex }) as Heartbeat,
  };
  const clock = { nowUs: 0, monotonicUs: () => clock.nowUs, wallMs: () => 0 };
  const notices = new CommitNotices(raft, clock);
  notices.requested("pi-2", -2, register);
  notices.requested("pi-3", -3, register);
  const informed = (sending: readonly Append[] = []) => notices.due(sending).map(({ to }) => to);
  return { clock, raft, matches, notices, informed };
}

test("given an entry that a majority has, then its followers are informed when each of them has it, once", () => {
  const { raft, matches, informed } = startLeader();
  matches["pi-2"] = 1;
  raft.commitIndex = 1;
  expect(informed()).toEqual(["pi-2"]);
  expect(informed()).toEqual([]);
  matches["pi-3"] = 1;
  expect(informed()).toEqual(["pi-3"]);
  expect(informed()).toEqual([]);
});

test("given an append that shows the commit index, then its receiver gets no notice", () => {
  const { raft, matches, informed } = startLeader();
  Object.assign(matches, { "pi-2": 1, "pi-3": 1 });
  raft.commitIndex = 1;
  const append = { type: "append", to: "pi-2", prevIndex: 1, entries: [], commit: 1 } as unknown as Append;
  expect(informed([append])).toEqual(["pi-3"]);
});

test("given a board whose clients have been silent for long, then it gets no notice", () => {
  const { clock, raft, matches, notices, informed } = startLeader();
  Object.assign(matches, { "pi-2": 1, "pi-3": 1 });
  raft.commitIndex = 1;
  clock.nowUs = 10_000_000;
  notices.requested("pi-3", -3, register);
  clock.nowUs = 25_000_000;
  expect(informed()).toEqual(["pi-3"]);
});

test("given a request from a board's clients, then the leader holds back no entries from it for 20 s", () => {
  const { clock, raft, notices } = startLeader();
  clock.nowUs = 10_000_000;
  notices.requested("pi-3", -3, register);
  expect(raft.expedite).toHaveBeenLastCalledWith("pi-3", 30_000_000);
});

test("given a new term, then followers are informed again", () => {
  const { raft, matches, informed } = startLeader();
  matches["pi-2"] = 1;
  raft.commitIndex = 1;
  informed();
  raft.term = 2;
  expect(informed()).toEqual(["pi-2"]);
});

test.each([
  ["a write that no board watches", "tree", {}, { watches: [] }, 0, []],
  ["a board's own write", "tree", {}, { watches: [] }, -2, ["pi-2"]],
  ["a watched machine", "tree", {}, { watches: ["tree"] }, 0, ["pi-3"]],
  ["another machine", "cache", {}, { watches: ["tree"] }, 0, []],
  ["a report that names no watches", "cache", {}, {}, 0, ["pi-3"]],
  ["the end of a session", "tree", { op: "close" }, { watches: [] }, 0, ["pi-2", "pi-3"]],
  ["the cache's election", "tree", { path: "/zookeeper/cache-leader-" }, { watches: [] }, 0, ["pi-2", "pi-3"]],
  ["the event log's metadata", "topics", {}, { watches: [] }, 0, ["pi-2", "pi-3"]],
])("given %s, then only the boards that need it get a notice", (_what, machine, step, watches, via, expected) => {
  const { raft, matches, notices, informed } = startLeader();
  const commit = (index: number) => {
    Object.assign(raft, { lastIndex: index, commitIndex: index });
    Object.assign(matches, { "pi-2": index, "pi-3": index });
    return informed();
  };
  notices.requested("pi-3", -3, report(watches));
  commit(1);
  notices.proposed({ type: "command", ...numbers, machine, command: { steps: [step] } }, via, 2);
  expect(commit(2)).toEqual(expected);
  expect(commit(3), "the leader's own entry").toEqual(["pi-2", "pi-3"]);
});
