import { expect, test } from "vitest";
import type { Body } from "../../../device/node/message.ts";
import { ReportReader } from "../../../device/node/raft-reports.ts";
import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import type { Call } from "../workloads/calls.ts";
import type { AwaitChange } from "./awaits.ts";
import { slackOf } from "./boots.ts";
import { checkReports } from "./check-reports.ts";

const abc = ["a", "b", "c"];
const stepUs = 100_000;

/** `1=7` is an entry of term 1 that writes 7, and `1=7=6` one that swaps 6 for 7. */
function entryOf(word: string) {
  const [term, value, from] = word.split("=").map(Number);
  const body = from === undefined ? { type: "write", key: 1, value } : { type: "cas", key: 1, from, to: value };
  return { term, command: value === undefined ? null : { src: "c1", body } };
}

function reportOf([verb = "", number, ...rest]: readonly string[]): Body {
  if (verb === "log") return { type: "raft_log", from: Number(number), entries: rest.map(entryOf) };
  if (verb === "snapshot") return { type: "raft_snapshot", index: Number(number), term: Number(rest[0]), entries: [] };
  if (verb === "commit") return { type: "raft_commit", index: Number(number) };
  if (verb === "vote") return { type: "raft_vote", term: Number(number), for: rest[0] };
  return { type: "raft_role", role: verb, term: Number(number) };
}

/** Each line is one turn: a node, and its reports with commas between. An operation is pending from `awaits` to `continues`. */
function propertyOf(
  lines: readonly string[],
  calls: readonly Call[] | null = null,
  slack = slackOf(true),
  nodes = abc,
  isSampled = false,
) {
  const reader = new ReportReader(nodes);
  const events: NodeEvent[] = nodes.map((node) => ({ kind: "starts", atUs: 0, node }));
  const awaits: AwaitChange[] = [];
  for (const [place, line] of lines.entries()) {
    const [node, atUs] = [line.charAt(0), (place + 1) * stepUs];
    for (const part of line.slice(2).split(", ")) {
      if (part === "awaits" || part === "continues") {
        awaits.push({ node, atUs, isAwaiting: part === "awaits" });
        continue;
      }
      if (part === "pauses" || part === "resumes") {
        events.push({ kind: part, atUs, node });
        continue;
      }
      if (part === "restarts") {
        reader.restart(node);
        events.push({ kind: "dies", atUs, node }, { kind: "starts", atUs, node });
        continue;
      }
      const report = reader.read(node, reportOf(part.split(" ")));
      if (report !== null) events.push({ kind: "report", atUs, node, report });
    }
  }
  for (const node of nodes) events.push({ kind: "dies", atUs: (lines.length + 9) * stepUs, node });
  const run = { nodes, events, calls, slack, awaits, isSampled, allowsCounting: false };
  return checkReports(run)?.violation?.property ?? null;
}

const elected = ["a candidate 1, vote 1 a", "b follower 1, vote 1 a", "a leader 1"];
const stored = [...elected, "a log 1 1=7", "b log 1 1=7"];
const committed = [...stored, "a commit 1"];
const reelected = [...stored, "a candidate 2, vote 2 a", "b follower 2, vote 2 a", "a leader 2"];
const copiedInTerm2 = [...reelected, "a log 2 2=8", "c follower 1, log 1 1=7", "c follower 2, log 2 2=8"];
const relearned = "c restarts, follower 1, log 1 1=7, follower 2, log 2 2=8";

test.each([
  ["election safety", [...elected, "c leader 1"]],
  ["leader append-only", [...stored, "a log 1"]],
  ["log matching", [...stored, "c follower 1, log 1 1=8"]],
  ["log matching", [...stored, "c follower 1, log 3 1=8"]],
  ["leader completeness", [...committed, "c candidate 2, vote 2 c", "b follower 2, vote 2 c, log 2 1", "c leader 2"]],
  ["state machine safety", [...committed, "c follower 2, log 1 2=8", "c commit 1"]],
  ["one vote in a term", [...elected, "b vote 1 c"]],
  ["one vote in a term", [...elected, "c candidate 1, vote 1 c", "c restarts, follower 1", "c vote 1 a"]],
  ["terms never fall", [...elected, "b follower 0"]],
  ["a node is in the latest term that it has seen", [...stored, "c log 1 1=7"]],
  ["a leader has the votes of a majority", ["a candidate 1, vote 1 a", "a leader 1"]],
  ["votes are for logs that are up to date", [...stored, "c candidate 2, vote 2 c", "b follower 2, vote 2 c"]],
  ["a committed entry is on a majority", [...elected, "a log 1 1=7", "a commit 1"]],
  ["a committed entry is never removed", [...committed, "b log 1"]],
  ["a follower keeps the entries of its leader", [...stored, "b log 1"]],
  ["only entries of the leader's term are committed by counting", [...reelected, "a commit 1"]],
  ["the term survives a crash", [...elected, "b restarts, follower 0"]],
  ["the term survives a crash", [...copiedInTerm2, "a commit 2", relearned]],
  ["the vote survives a crash", [...elected, "b restarts, follower 1"]],
  ["the log survives a crash", [...committed, "b restarts, follower 1, vote 1 a"]],
])("finds a violation of: %s", (property, lines) => {
  expect(propertyOf(lines)).toBe(property);
});

test.each([
  [
    "a crash erases a vote that no leader needed",
    [...elected, "c follower 1, vote 1 a", "c restarts, follower 0", "c candidate 1, vote 1 c"],
  ],
  [
    "a crash erases a candidacy with its term",
    [...elected, "c candidate 1, vote 1 c", "c restarts, follower 0", "c follower 1, vote 1 a"],
  ],
  [
    "a candidate crashes between the saves of its term and its vote",
    [...elected, "c candidate 1, vote 1 c, awaits", "c restarts, follower 1", "c vote 1 a"],
  ],
  ["a crash erases a copy that no commit needed", [...committed, "c follower 1, log 1 1=7", "c restarts, follower 1"]],
  [
    "a crash erases a term and a copy, which the leader sends again at once",
    [...copiedInTerm2, relearned, "a commit 2"],
  ],
  [
    "a crash cuts off the report of a copy",
    [...elected, "a log 1 1=7", "a commit 1", "b restarts, follower 2, log 1 1=7"],
  ],
  [
    "the commit index starts again at 0",
    [...committed, "a restarts, follower 1, vote 1 a, log 1 1=7, commit 0", "a commit 1"],
  ],
  ["a commit index is ahead of the log", [...committed, "c follower 1, commit 1", "c log 1 1=7"]],
  ["a deposed leader reports its log before its role", [...elected, "a log 1 1=7", "a log 1 2=8, follower 2"]],
  ["a leader commits an old entry that all nodes have", [...reelected, "c follower 2, log 1 1=7", "a commit 1"]],
  ["a leader commits its own entry step by step", [...reelected, "a log 2 2", "b log 2 2", "a commit 1, commit 2"]],
])("raises no alarm if %s", (_, lines) => {
  expect(propertyOf(lines)).toBeNull();
});

test.each([
  ["a leader has the votes of a majority", ["a candidate 1, vote 1 a", "a leader 1", "b follower 1, vote 1 a"]],
  ["a committed entry is on a majority", [...elected, "a log 1 1=7", "a commit 1", "b log 1 1=7"]],
])("a majority that is complete only later in the term breaks '%s', but not in real time", (property, lines) => {
  expect(propertyOf(lines)).toBe(property);
  expect(propertyOf(lines, null, { handlerUs: 1, reportUs: 1 })).toBeNull();
});

const replaced = [
  ...elected,
  "a log 1 1=7",
  "b candidate 2, vote 2 b",
  "c follower 2, vote 2 b",
  "b leader 2, log 1 2=8 2=9",
  "c log 1 2=8 2=9",
  "b commit 2",
];
const returned = [
  ...elected,
  "a log 1 1=7",
  "b candidate 2, vote 2 b",
  "c follower 2, vote 2 b",
  "b leader 2",
  "a candidate 3, vote 3 a",
  "c follower 3, vote 3 a",
  "a leader 3, log 2 3",
  "c log 1 1=7 3",
  "a commit 2",
];

test.each([
  ["stores and commits the entries of a later term", returned, "d follower 1, log 1 1=7 3, commit 2"],
  ["commits an old entry that only a later term has on a majority", returned, "d follower 1, log 1 1=7, commit 2"],
  ["replaces an entry", [...replaced, "d follower 1, log 1 1=7", "a follower 2, log 1 2=8"], "d log 1 2=8"],
])("a follower that %s is right if its deposed leader has done that", (_, before, line) => {
  const others = before.flatMap((each) => (each.startsWith("c") ? [each, `e${each.slice(1)}`] : [each]));
  const lines = [...others.toSpliced(2, 0, "c follower 1, vote 1 a"), line];
  expect(propertyOf(lines, null, slackOf(true), [...abc, "d", "e"])).toBeNull();
});

test.each([
  ["another follower", ["d follower 1, log 1 2=8"]],
  ["the deposed leader", ["a follower 1, log 1 2=8"]],
])("%s must learn the term of an entry that only the next leader can have sent", (_, lines) => {
  const second = ["b candidate 2, vote 2 b", "c follower 2, vote 2 b", "e follower 2, vote 2 b", "b leader 2"];
  const before = [...elected.toSpliced(2, 0, "c follower 1, vote 1 a"), ...second, "b log 1 2=8"];
  expect(propertyOf([...before, ...lines], null, slackOf(true), [...abc, "d", "e"])).toBe(
    "a node is in the latest term that it has seen",
  );
});

const candidacy = "a candidate 1, vote 1 a";
const rival = "c candidate 2, vote 2 c";

test.each([
  ["a vote", [candidacy, rival, "b follower 2, vote 2 c", "a leader 1"]],
  ["a copy", [...elected, "a log 1 1=7", rival, "b follower 2, log 1 1=7", "a commit 1"]],
])("a later term may hide the term of %s, but only if nodes report when they are at rest", (_, lines) => {
  expect(propertyOf(lines, null, slackOf(true), abc, true)).toBeNull();
  expect(propertyOf(lines)).not.toBeNull();
});

test("a node that reports at rest may remove an entry just before it enters the term of its commit, but not after that", () => {
  const before = [...stored, "c follower 1, log 1 1=7", "a candidate 3, vote 3 a", "b follower 3, vote 3 a"];
  const third = [...before, "a leader 3, log 2 3", "b log 2 3", "a commit 2"];
  const propertyAfter = (...lines: string[]) => propertyOf([...third, ...lines], null, slackOf(true), abc, true);
  expect(propertyAfter("c follower 2", "c follower 3, log 1 2=8")).toBeNull();
  expect(propertyAfter("c follower 3, awaits", "c continues, log 1 2=8")).toBe("a committed entry is never removed");
});

test.each([
  ["has not left the term", [candidacy, "b follower 1", "a leader 1"]],
  ["has left the term before the election", ["b follower 2", candidacy, "a leader 1"]],
  ["leaves the term only later", [candidacy, "a leader 1", "b follower 2"]],
  ["has voted for another", [candidacy, "b follower 1, vote 1 c", "b follower 2", "a leader 1"]],
])("a node that reports at rest has no hidden vote if it %s", (_, lines) => {
  expect(propertyOf(lines, null, slackOf(true), abc, true)).toBe("a leader has the votes of a majority");
});

const oneSecond = Array.from({ length: 10 }, () => "a leader 1");
const restored = "follower 1, vote 1 a, log 1 1=7";

test.each([
  ["its log and its term", [...stored, "c log 1 1=7, awaits", "c continues, follower 1"]],
  ["its vote and its term", [...elected, "c vote 1 a, awaits", "c continues, follower 1"]],
  ["its term and its next vote", [...elected, "b candidate 2, vote 2 a, awaits", "b continues, vote 2 b"]],
  ["its next vote and its term", [...elected, "b vote 1 b, awaits", "b continues, candidate 2, vote 2 b"]],
  ["its vote and a crash", [...elected, "c vote 1 a, awaits", "c restarts, follower 0"]],
  ["a truncation and the same entries", [...committed, "b log 1, awaits", "b continues, log 1 1=7"]],
  ["a truncation and a harmless crash", [...committed, "b log 1, awaits", `b restarts, ${restored}`]],
  [
    "its commits and its log",
    [...replaced, "a follower 2, commit 1, awaits", "a commit 2", "a continues, log 1 2=8 2=9"],
  ],
  [
    "storing an entry and its report, while its term rises",
    [...elected, "a log 1 1=7", "b follower 2, awaits", "b continues, log 1 1=7", "a commit 1"],
  ],
  [
    "a truncation just after a restart and the same entries",
    [...committed, `b restarts, ${restored}, log 1, awaits`, "b continues, log 1 1=7"],
  ],
  ["two steps of a commit", [...reelected, "a log 2 2", "b log 2 2", "a commit 1, awaits", "a continues, commit 2"]],
  ["its start and its restored state", [...committed, "b restarts, follower 0, awaits", `b continues, ${restored}`]],
  [
    "two reports, with a long pause",
    [...stored, "c log 1 1=7, awaits, pauses", ...oneSecond, "c resumes, continues, follower 1"],
  ],
])("a node may await its disk, but nothing else, between %s", (_, lines) => {
  expect(propertyOf(lines)).toBeNull();
  expect(propertyOf(lines.map((line) => line.replace(", awaits", "")))).not.toBeNull();
});

test.each([
  ["one vote in a term", [...elected, "b awaits", "b vote 1 c"]],
  ["one vote in a term", [...elected, "b follower 2, vote 2 c, awaits", "b continues, vote 2 b"]],
  [
    "a leader has the votes of a majority",
    [...elected, "a candidate 2, vote 2 a", "b follower 2, vote 2 a, awaits", "a leader 2", "b continues, vote 2 c"],
  ],
  ["a committed entry is never removed", [...committed, "b log 1, awaits", "b continues", "b log 1 1=7"]],
  ["a committed entry is never removed", [...committed, "b log 1, awaits", ...oneSecond, "b continues, log 1 1=7"]],
  ["a committed entry is never removed", [...committed, "a awaits", "b log 1", "b log 1 1=7"]],
  ["the log survives a crash", [...committed, "b log 1, awaits", "b restarts, follower 1, vote 1 a"]],
  ["the log survives a crash", [...stored, "a commit 1, awaits", "a restarts, follower 1, vote 1 a"]],
  ["the log survives a crash", [...stored, "b awaits", "a commit 1", "b restarts, follower 1, vote 1 a"]],
  ["only entries of the leader's term are committed by counting", [...reelected, "a commit 1, awaits", "a continues"]],
])("pending operations do not excuse a violation of: %s", (property, lines) => {
  expect(propertyOf(lines)).toBe(property);
});

function call(request: Body, answer: Body, place: number): Call {
  const times = { invokedAtUs: place * stepUs, completedAtUs: (place + 0.5) * stepUs };
  return { client: "c1", node: "a", request: { key: 1, ...request }, answer, outcome: "ok", isFinal: false, ...times };
}

const write = (value: number, place: number) => call({ type: "write", value }, { type: "write_ok" }, place);
const read = (value: number, place: number) => call({ type: "read" }, { type: "read_ok", value }, place);
const twoWrites = [...elected, "a log 1 1=7 1=8", "b log 1 1=7 1=8", "a commit 2"];

test.each([
  ["a write that is not in it", [write(7, 1), write(8, 2), write(9, 3)]],
  ["a read of a value that is not in it", [write(7, 1), write(8, 2), read(9, 3)]],
  ["writes in another order", [write(8, 1), write(7, 2)]],
  ["fewer requests than it has", [write(7, 1)]],
])("the committed log does not explain %s", (_, calls) => {
  expect(propertyOf(twoWrites, [write(7, 1), write(8, 2), read(8, 3)])).toBeNull();
  expect(propertyOf(twoWrites, calls)).toBe("the committed log explains the answers");
});

test.each([
  ["a refused request is never committed", { type: "write", value: 8 }, "fail"],
  ["a refused request is never committed", { type: "cas", from: 7, to: 8 }, "fail"],
  [null, { type: "cas", from: 6, to: 8 }, "fail"],
  [null, { type: "write", value: 8 }, "info"],
] as const)("finds %s if %j is committed, and its outcome is %s", (property, request, outcome) => {
  const word = request.type === "write" ? "1=8" : `1=8=${request.from}`;
  const lines = [...elected, `a log 1 1=7 ${word}`, `b log 1 1=7 ${word}`, "a commit 2"];
  const refused = { ...call(request, { type: "error", code: outcome === "fail" ? 11 : 0 }, 2), outcome };
  expect(propertyOf(lines, [write(7, 1), refused])).toBe(property);
});

test("the run may end while a leader that has answered awaits its disk", () => {
  expect(propertyOf([...stored, "a awaits"], [write(7, 6)])).toBeNull();
});

test("a report of the whole log is kept as its change", () => {
  const reader = new ReportReader(abc);
  reader.read("a", reportOf(["log", "1", "1", "1"]));
  expect(reader.read("a", reportOf(["log", "1", "1", "1"]))).toBeNull();
  expect(reader.read("a", reportOf(["log", "1", "1", "2"]))).toEqual(reportOf(["log", "2", "2"]));
});

test("a log whose first entry has the index 0 is refused with advice", () => {
  expect(() => new ReportReader(abc).read("a", reportOf(["log", "0", "1=7"]))).toThrow(/add 1 in each report/);
});

test("only a single node may compact entries that it has never reported", () => {
  const alone = [
    "a candidate 1, vote 1 a, leader 1",
    "a log 1 1=7, commit 1",
    "a snapshot 2 1",
    "a log 3 1=9, commit 3",
  ];
  expect(propertyOf(alone, [], slackOf(true), ["a"])).toBeNull();
  expect(propertyOf([...committed, "a snapshot 2 1"])).toBe("a snapshot ends with an entry of the log");
});
