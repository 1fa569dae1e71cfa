import { expect, test, vi } from "vitest";
import type { Append, Heartbeat } from "../raft/index.ts";
import { CommitNotices } from "./commit-notices.ts";

/** A leader of term 1 with two followers. */
function startLeader() {
  const matches = { "pi-2": 0, "pi-3": 0 };
  const raft = {
    term: 1,
    commitIndex: 0,
    followers: () => Object.entries(matches).map(([member, matchIndex]) => ({ member, matchIndex })),
    expedite: vi.fn(),
    commitNotice: (to: string) => ({ type: "heartbeat", to, commit: raft.commitIndex }) as Heartbeat,
  };
  const notices = new CommitNotices(raft);
  for (const member of Object.keys(matches)) notices.requested(member, 0);
  const informed = (sending: readonly Append[] = [], nowUs = 0) => notices.due(sending, nowUs).map(({ to }) => to);
  return { raft, matches, notices, informed };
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
  const { raft, matches, notices, informed } = startLeader();
  Object.assign(matches, { "pi-2": 1, "pi-3": 1 });
  raft.commitIndex = 1;
  notices.requested("pi-3", 10_000_000);
  expect(informed([], 20_000_000)).toEqual(["pi-3"]);
});

test("given a request from a board's clients, then the leader holds back no entries from it for 15 s", () => {
  const { raft, notices } = startLeader();
  notices.requested("pi-3", 10_000_000);
  expect(raft.expedite).toHaveBeenLastCalledWith("pi-3", 25_000_000);
});

test("given a new term, then followers are informed again", () => {
  const { raft, matches, informed } = startLeader();
  matches["pi-2"] = 1;
  raft.commitIndex = 1;
  informed();
  raft.term = 2;
  expect(informed()).toEqual(["pi-2"]);
});
