import { describe, expect, test } from "vitest";
import type { RaftReport } from "../../../device/node/raft-reports.ts";
import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import type { RaftViolation } from "../../check/raft/violation.ts";
import { meshBench } from "../../tester/plan/node-bench.ts";
import { boardAt } from "../tab/bench/board-state.ts";
import { openingUs } from "../tab/branch.ts";
import { boardLogAt } from "../tab/log-view/state.ts";
import { logAt } from "../tab/logs.ts";
import { Film } from "./film.ts";
import { messageAt } from "./film-message.ts";
import { filmOfTestRun } from "./test-run-film.ts";

const reports = (atMs: number, node: string, ...all: readonly RaftReport[]): readonly NodeEvent[] =>
  all.map((report) => ({ kind: "report", atUs: atMs * 1_000, node, report }));
const role = (name: "follower" | "candidate" | "leader", term: number): RaftReport => ({
  type: "raft_role",
  role: name,
  term,
});
const vote = (candidate: string, term: number): RaftReport => ({ type: "raft_vote", term, for: candidate });
const log = (from: number, ...terms: readonly number[]): RaftReport => {
  return { type: "raft_log", from, entries: terms.map((term) => ({ term, command: null })) };
};
const sends = (atMs: number, src: string, dest: string): NodeEvent => {
  const message = { src, dest, body: { type: "any" } };
  return { kind: "message", atUs: atMs * 1_000, message, by: src, arrivedUs: atMs * 1_000 + 500, lost: null };
};

/** n0 leads term 1 and is cut off. n1 leads term 2, and replaces an entry of n0. Then n0 restarts. */
const events: readonly NodeEvent[] = [
  ...["n0", "n1", "n2"].map((node): NodeEvent => ({ kind: "starts", atUs: 0, node })),
  ...reports(100, "n0", role("candidate", 1), vote("n0", 1)),
  sends(100, "n0", "n1"),
  ...reports(101, "n1", role("follower", 1), vote("n0", 1)),
  sends(101, "n1", "n0"),
  ...reports(102, "n0", role("leader", 1), log(1, 1, 1), { type: "raft_commit", index: 1 }),
  sends(102, "n0", "n1"),
  ...["n0-n1", "n0-n2"].map((cable): NodeEvent => ({ kind: "cut", atUs: 200_000, cable })),
  ...reports(500, "n1", role("candidate", 2), vote("n1", 2)),
  ...reports(501, "n2", role("follower", 2), vote("n1", 2)),
  ...reports(502, "n1", role("leader", 2)),
  ...["n0-n1", "n0-n2"].map((cable): NodeEvent => ({ kind: "heal", atUs: 600_000, cable })),
  ...reports(700, "n0", role("follower", 2), log(2, 2, 2)),
  { kind: "dies", atUs: 800_000, node: "n0" },
  { kind: "starts", atUs: 900_000, node: "n0" },
  ...reports(900, "n0", role("follower", 2), log(1, 1, 2)),
];

function filmed(violation: RaftViolation | null, more: readonly NodeEvent[] = []): Film {
  const film = new Film(meshBench(3));
  const verdict = { promises: [], failure: null, story: [], faults: [], violation };
  film.append(filmOfTestRun({ bench: film.bench, events: [...events, ...more], operations: [], verdict }));
  return film;
}

describe("the film of a learner's Raft", () => {
  const film = filmed(null);

  test("given reports of roles, then nodes lead, follow and believe as our boards do", () => {
    const wordsAt = (atMs: number) => [0, 1].map((node) => boardAt(film, node, atMs * 1_000).words);
    expect([150, 550, 750, 850].map(wordsAt)).toEqual([
      ["leads", "follows n0"],
      ["believes it leads", "leads"],
      ["follows n1", "leads"],
      ["is off", "leads"],
    ]);
    expect(film.summary.story.map(({ text }) => text).slice(1)).toEqual([
      "n0 gets 2 of 3 votes and becomes the leader, in term 1.",
      "n1 gets 2 of 3 votes and becomes the leader, in term 2.",
      "n0 learns of term 2, and steps down.",
      "n0 removes entry 2 from its log.",
    ]);
  });

  test("given reports of commands, then entries have their words, and the committed ones give the values", () => {
    const bodies = [
      { type: "write", key: 0, value: 1 },
      { type: "cas", key: 0, from: 1, to: 2 },
      { type: "cas", key: 0, from: 1, to: 3 },
      { type: "write", key: 0, value: 4 },
    ];
    const entries = bodies.map((body) => ({ term: 2, command: { body } }));
    const more = reports(950, "n1", { type: "raft_log", from: 1, entries }, { type: "raft_commit", index: 3 });
    const shown = boardLogAt(filmed(null, more), "n1", 950_000);
    expect(shown.entries.map(({ command }) => command)).toEqual([
      "key 0 = 1",
      "key 0 = 2 if 1",
      "key 0 = 3 if 1",
      "key 0 = 4",
    ]);
    expect([...shown.values]).toEqual([["key 0", "2"]]);
    expect(boardLogAt(film, "n0", 750_000).overwritten).toMatchObject([{ index: 2, term: 1 }]);
  });

  test("given reports of a log, then each moment has its entries and commit index, also after a restart", () => {
    expect([150, 750, 900].map((atMs) => logAt(film, 0, atMs * 1_000, 10))).toEqual([
      { last: 2, committed: 1, terms: [1, 1] },
      { last: 3, committed: 1, terms: [1, 2, 2] },
      { last: 2, committed: 0, terms: [1, 2] },
    ]);
  });

  test("given messages of any format, then only those in the turn of a vote are drawn as votes", () => {
    expect([0, 1, 2].map((row) => messageAt(film, row))).toMatchObject([
      { kind: "vote", isReply: false, term: 1 },
      { kind: "vote", isReply: true, isGranted: true },
      { kind: "other" },
    ]);
  });

  test("given a violation, then the page opens at it", () => {
    const property = "the log survives a crash";
    const broken = filmed({
      property,
      atUs: 900_000,
      nodes: ["n0"],
      problem: "It lacks entry 3.",
      rule: "",
      reports: [],
    });
    expect(openingUs(broken)).toBe(900_000);
    expect(broken.summary.story.at(-1)).toMatchObject({ kind: "wrong", text: expect.stringContaining(property) });
  });
});

test("given the verdict unknown, then the film is undecided, and has the reason", () => {
  const promises = [{ name: "bench", verdict: "unknown", reason: "It was killed.", calls: [] } as const];
  const verdict = { verdict: "unknown", promises, failure: null, story: [], faults: [] } as const;
  expect(filmOfTestRun({ bench: meshBench(3), events, operations: [], verdict }).summary.undecided).toBe(
    "It was killed.",
  );
  expect(filmed(null).summary.undecided).toBeUndefined();
});
