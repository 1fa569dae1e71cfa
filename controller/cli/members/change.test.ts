import { expect, test } from "vitest";
import { type TopicsCommand, TopicsMachine } from "../../../device/machine/topics/index.ts";
import type { BoardStatus } from "../../../device/transport/envelope.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { QueryFailure } from "../../services/poller.ts";
import { type Change, carryOut, planChange, watchCommitment } from "./change.ts";
import { planAddition, planRemoval, type Survey } from "./plan.ts";

const voters = ["a", "b", "c"];

/** Three voters of which `a` leads. `null`: the board does not answer. */
function surveyWith(changes: Readonly<Record<string, Partial<BoardStatus> | null>> = {}): Survey {
  const statusOf = (member: string): BoardStatus => ({
    ...{ term: 1, commitIndex: 5, appliedIndex: 5, lastIndex: 5, version: "1", carrier: null, founding: "f1" },
    ...{ member, role: member === "a" ? "leader" : "follower", leader: "a", voters, learners: [] },
    boards: [...voters, "d"],
    ...changes[member],
  });
  const answering = [...voters, ...Object.keys(changes)].filter((board) => changes[board] !== null);
  return { leader: statusOf("a"), statuses: new Map(answering.map((board) => [board, statusOf(board)])) };
}

/** A removal from a cluster that has one partition on the boards with these numbers, and must get no request. */
function removalOf(boards: readonly string[], replicas: readonly number[], survey = surveyWith()): Change {
  const topics = new TopicsMachine();
  const registration = { op: "register", epoch: 0, boot: "1", disk: "1", timeoutMs: 3_000, damaged: [] } as const;
  const commands: readonly TopicsCommand[] = [
    ...voters.map((board) => ({ ...registration, board, members: voters })),
    { op: "create", name: "t", partitions: 1, replicas: replicas.length, settings: {}, assignment: [replicas] },
  ];
  for (const [at, command] of commands.entries()) topics.apply(command, { index: at + 1, timeMs: 0 });
  return {
    ...{ action: "remove", boards, rack: null, waitMs: 0, log: () => undefined },
    cluster: { statuses: async () => survey.statuses, carryOut: () => expect.unreachable() },
    ask: async () => [...topics.snapshot()],
  };
}

test.each([null, { term: 0 }, { member: "c.2" }])(
  "given a voter with the status %j, then only that one may leave",
  (c) => {
    expect(planRemoval(surveyWith({ c }), ["b"], null).obstacles.join()).toContain("No majority of a and c is up");
    expect(planRemoval(surveyWith({ c }), ["c"], null)).toMatchObject({ after: ["a", "b"], obstacles: [] });
  },
);

test("the last voter stays, and an unknown name is an error", () => {
  expect(planRemoval(surveyWith(), voters, null).obstacles).toEqual(["A cluster needs at least one voter."]);
  expect(() => planRemoval(surveyWith(), ["x"], null)).toThrow("x is not a member");
});

test("given a leaving board with the others' broker, then the plan warns", () => {
  const bench = parseBench(
    "boards: [{ name: a }, { name: b }, { name: c }]\nbrokers: [{ name: hub, board: c }]",
    "bench.yaml",
  );
  expect(planRemoval(surveyWith(), ["c"], bench).notes.join()).toContain("c runs the broker hub, the inbox of a and b");
});

test.each([
  [{ d: null }, "d does not answer"],
  [{ d: { founding: "f2" } }, "d has the data of another cluster"],
  [{ d: {}, b: { boards: voters } }, "The board.yaml of b lacks d"],
  [{ d: { boards: ["a", "d"] } }, "The board.yaml of d lacks b and c"],
])("given %j, then the addition is refused", (changes, text) => {
  expect(planAddition(surveyWith(changes), ["d"], null).obstacles).toEqual([expect.stringContaining(text)]);
});

test.each([
  [["c"], [3], "obstacles", "A single replica cannot move"],
  [["b", "c"], [2, 3], "obstacles", "remove one board at a time"],
  [["c"], [1, 2, 3], "notes", "stays writable"],
  [["b", "c"], [1, 2, 3], "notes", "will refuse writes"],
] as const)("when %j leave a partition on %j, then the plan's %s name it", async (boards, replicas, kind, text) => {
  expect((await planChange(removalOf(boards, replicas), surveyWith()))[kind].join()).toContain(text);
});

test("given no answer about the partitions, then the removal is refused", async () => {
  const change = { ...removalOf(["c"], [1]), ask: () => Promise.reject(new QueryFailure("Too slow.")) };
  expect((await planChange(change, surveyWith())).obstacles.join()).toContain("Too slow.");
});

test("given a board that fails after the plan was shown, then no request is sent", async () => {
  await expect(carryOut(removalOf(["c"], [1], surveyWith({ b: null })), () => false)).rejects.toThrow("No majority");
});

test("a change is complete only when the entry after its joint configuration is committed", () => {
  const isCommitted = watchCommitment();
  const answers = [5, 6, 7].map((commitIndex) =>
    isCommitted(surveyWith({ a: { commitIndex, lastIndex: commitIndex + 1 } })),
  );
  expect(answers).toEqual([false, false, true]);
});
