import { expect, test } from "vitest";
import {
  canGo,
  failuresSurvived,
  forecast,
  inheritanceOf,
  metadataFrom,
  metadataQuestion,
  nextRemovalStep,
  planRemoval,
} from "./index.ts";
import { five, metadataWith } from "./metadata.fixture.ts";

const without = (boards: readonly string[]) => five.filter((board) => !boards.includes(board));
const topicsIn = (partitions) => partitions.map(({ topic }) => topic);

function stateOf(topics, down: readonly string[] = [], left: readonly string[] = []) {
  return {
    topics,
    voters: without(left),
    members: without(left),
    up: without([...down, ...left]),
    joining: [],
  };
}

test("a board that Raft can spare may still have the only copy, or be needed for writes", () => {
  const { topics } = metadataWith({ one: [1], two: [1, 2], three: [1, 2, 3], elsewhere: [2] });
  const { hasMajority, onlyCopies, stalled } = canGo(stateOf(topics), ["a"]);
  expect([hasMajority, topicsIn(onlyCopies), topicsIn(stalled)]).toEqual([true, ["one"], ["one", "two"]]);
  expect(canGo(stateOf(topics, ["d", "e"]), ["c"]).hasMajority).toBe(false);
});

test("a replica that is down, or still copies to a new disk, lowers the failures that the cluster survives", () => {
  const { topics, register } = metadataWith({ t: [1, 2, 3] });
  const survived = (...down: string[]) => failuresSurvived(canGo(stateOf(topics, down), []));
  expect(survived()).toEqual({ failures: 2, weakTopics: [] });
  register("b", "second");
  expect(survived()).toEqual({ failures: 1, weakTopics: [{ topic: "t", copies: 2, missing: [] }] });
  expect(survived("c")).toEqual({ failures: 0, weakTopics: [{ topic: "t", copies: 1, missing: ["c"] }] });
  expect(failuresSurvived(forecast(stateOf(topics), [], ["a", "c"]))).toEqual({ failures: 1, weakTopics: [] });
});

test("a running board is drained first, and leaves Raft only without replicas", () => {
  const { topics, apply, fence } = metadataWith({ t: [1] });
  const plan = planRemoval(stateOf(topics), ["a"]);
  const next = (...left: string[]) => nextRemovalStep(stateOf(topics, [], left), plan);
  apply(next().call.command);
  const { id, partitions } = topics.topicNamed("t");
  const [{ replicas, partitionEpoch }] = partitions;
  const change = { topic: id, partition: 0, isr: replicas.map((board) => [board, topics.board(board).epoch]) };
  apply({ op: "changeIsr", changes: [{ ...change, partitionEpoch }] });
  expect(next()).toMatchObject({ kind: "wait", moves: [{ topic: "t" }] });
  apply({ op: "changeIsr", changes: [{ ...change, partitionEpoch: partitionEpoch + 1, completes: true }] });
  expect([next(), next("a")]).toEqual([
    { kind: "leave", boards: ["a"] },
    { kind: "wait", moves: [] },
  ]);
  fence("a");
  apply({ op: "remove", boards: [1], reassigns: true });
  expect(next("a")).toEqual({ kind: "done" });
});

test("of a dead and a running board, the dead one leaves first, and the plan names what only it has", () => {
  const { topics, apply, fence } = metadataWith({ lost: [1], shared: [1, 2] });
  fence("a");
  const state = stateOf(topics, ["a"]);
  const plan = planRemoval(state, ["a", "b"]);
  expect([topicsIn(plan.losses), topicsIn(plan.moves), plan.obstacle]).toEqual([["lost"], ["shared"], null]);
  apply(nextRemovalStep(state, plan).call.command);
  expect(nextRemovalStep(state, plan)).toEqual({ kind: "leave", boards: ["a"] });
});

test("a removal is refused if the only possible successor is down", () => {
  const { topics } = metadataWith({ t: [1, 2, 3, 4] });
  expect(planRemoval(stateOf(topics, ["e"]), ["a"]).obstacle).toMatchObject({ moves: [{ blockedBy: ["e"] }] });
});

test("a rejoining board trusts an only copy, verifies other records, and sets unknown ones aside", () => {
  const { topics } = metadataWith({ one: [1], three: [1, 2, 3] });
  expect(inheritanceOf(topics, "a", "first")).toBe("trust");
  expect(inheritanceOf(topics, "b", "first")).toBe("verify");
  expect(inheritanceOf(topics, "a", "foreign")).toBe("setAside");
});

test("a removal that an earlier release has logged keeps its effect and its format", () => {
  const { topics, apply, fence } = metadataWith({ t: [1, 2, 3, 4] });
  fence("a");
  apply({ op: "remove", boards: [1] });
  expect([topics.topicNamed("t").partitions[0].replicas, topics.stateFormat()]).toEqual([[2, 3, 4, 5], 3]);
});

test("a drain raises the format and survives a snapshot, but is hidden from the query of earlier releases", () => {
  const { topics, apply } = metadataWith({ t: [1] });
  const drain = { op: "drain", boards: [1] };
  apply(drain);
  expect([topics.formatOf(drain), topics.stateFormat()]).toEqual([8, 8]);
  expect([...metadataFrom(topics.query(metadataQuestion.query).value).snapshot()]).toEqual([...topics.snapshot()]);
  expect(JSON.stringify(topics.query({ op: "describe" }))).not.toMatch(/isDraining|reassignment|replicationFactor/);
});
