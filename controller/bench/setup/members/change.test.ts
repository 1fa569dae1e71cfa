import { expect, test } from "vitest";
import { type TopicsCommand, TopicsMachine } from "../../../../device/machine/topics/index.ts";
import type { BoardStatus } from "../../../../device/transport/envelope.ts";
import { parseBench } from "../../../../hardware/bench.ts";
import { admitMembers, type Change, planChange, surveyOf, watchCommitment } from "./change.ts";
import { type FullSurvey, planAddition, votersText } from "./plan.ts";

const voters = ["a", "b", "c"];

/** Three voters of which `a` leads. `null`: the board does not answer. */
function surveyWith(changes: Readonly<Record<string, Partial<BoardStatus> | null>> = {}): FullSurvey {
  const statusOf = (member: string): BoardStatus => ({
    ...{ term: 1, commitIndex: 5, appliedIndex: 5, lastIndex: 5, version: "1", carrier: null, founding: "f1" },
    ...{ member, role: member === "a" ? "leader" : "follower", leader: "a", voters, learners: [] },
    boards: [...voters, "d"],
    ...changes[member],
  });
  const answering = [...voters, ...Object.keys(changes)].filter((board) => changes[board] !== null);
  return {
    topics: new TopicsMachine(),
    leader: statusOf("a"),
    statuses: new Map(answering.map((board) => [board, statusOf(board)])),
  };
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
    cluster: {
      statuses: async () => survey.statuses,
      query: async () => ({ type: "ok", result: [...topics.snapshot()] }),
      carryOut: () => expect.unreachable(),
    },
    submit: () => expect.unreachable(),
  };
}

async function planOf(change: Change) {
  return (await planChange(change, await surveyOf(change, 0))).plan;
}

test.each([null, { term: 0 }, { member: "c.2" }])(
  "given a voter with the status %j, then only that one may leave",
  async (c) => {
    expect((await planOf(removalOf(["b"], [1], surveyWith({ c })))).obstacles.join()).toContain(
      "No majority of a and c is up",
    );
    expect(await planOf(removalOf(["c"], [1], surveyWith({ c })))).toMatchObject({ after: ["a", "b"], obstacles: [] });
  },
);

test("the last voter stays, and an unknown name is an error", async () => {
  expect((await planOf(removalOf(voters, [1]))).obstacles).toEqual(["A cluster needs at least one voter."]);
  await expect(planOf(removalOf(["x"], [1]))).rejects.toThrow("x is not a member");
});

test("given a leaving board with the others' broker, then the plan warns", async () => {
  const bench = parseBench(
    "boards: [{ name: a }, { name: b }, { name: c }]\nbrokers: [{ name: hub, board: c }]",
    "bench.yaml",
  );
  const { notes } = await planOf({ ...removalOf(["c"], [1]), rack: { bench } });
  expect(notes.join()).toContain("c runs the broker hub, the inbox of a and b");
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
  [["c"], [3], {}, "the other boards take over topic t (partition 0)"],
  [["c"], [1, 2, 3], {}, "only 2 of its 3 replicas"],
  [["b", "c"], [2, 3], {}, "below its min.insync.replicas"],
  [["c"], [3], { c: null }, "Records are lost with c: no running member has all of topic t (partition 0)"],
] as const)(
  "when %j leave a partition on %j, given %j, then the plan names it",
  async (boards, replicas, changes, text) => {
    const { notes, obstacles } = await planOf(removalOf(boards, replicas, surveyWith(changes)));
    expect([notes.join(), obstacles]).toEqual([expect.stringContaining(text), []]);
  },
);

test.each([
  [[1, 2], "survives 1 failure"],
  [[1], "survives 0 failures, because topic t has only 1 complete copy"],
])("given a partition on %j, then the cluster %s", async (replicas, text) => {
  const { before, survives } = await planOf(removalOf(["c"], replicas));
  expect(votersText(before, survives.before)).toBe(`3 voters (a, b, c); the cluster ${text}`);
});

test("given no answer about the partitions, then there is no plan", async () => {
  const change = removalOf(["c"], [1]);
  change.cluster.query = async () => ({ type: "fail", error: "Too slow." });
  await expect(planOf(change)).rejects.toThrow("Too slow.");
});

test.each([
  ["b", "No majority"],
  ["c", "no running member has all records of topic t"],
])("given that %s fails after the plan was shown, then no request is sent", async (board, text) => {
  const change = removalOf(["c"], [3]);
  const { carryOut } = await planChange(change, await surveyOf(change, 0));
  change.cluster.statuses = async () => surveyWith({ [board]: null }).statuses;
  await expect(carryOut(() => false)).rejects.toThrow(text);
});

test("a change is complete only when the entry after its joint configuration is committed", () => {
  const isCommitted = watchCommitment();
  const answers = [5, 6, 7].map((commitIndex) =>
    isCommitted(surveyWith({ a: { commitIndex, lastIndex: commitIndex + 1 } })),
  );
  expect(answers).toEqual([false, false, true]);
});

test.each<[Parameters<typeof surveyWith>[0], string]>([
  [{ d: null }, "d cannot vote yet. d does not answer."],
  [{ d: { role: "joining", leader: null } }, "d answers, but receives nothing from the leader a."],
  [{ d: { doubtedBy: ["a"] } }, "The data of d may be stale"],
  [{ a: null, c: null }, "No board leads. There is no answer from a and c."],
])("given %j, then an admission ends at its shorter limit, with the reason", async (changes, text) => {
  const change = { ...removalOf(["d"], [1], surveyWith(changes)), waitMs: Infinity, idleMs: 0 };
  await expect(admitMembers(change, () => false)).rejects.toThrow(text);
});
