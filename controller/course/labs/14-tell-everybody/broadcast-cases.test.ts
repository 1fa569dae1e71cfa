import { describe, expect, inject, test } from "vitest";
import {
  asNode,
  type Broadcast,
  bestEffort,
  causal,
  type Deliver,
  fifo,
  reliable,
  total,
  uniform,
} from "../../../../device/algorithms/broadcast/index.ts";
import type { Json } from "../../../../device/json.ts";
import type { Node, Program } from "../../../../device/node/index.ts";
import { findSmallestFailure, type Place } from "../../../../sim/nodes/surprises.ts";
import type { BroadcastPromise } from "../../../check/workloads/orders.ts";
import { broadcastCase } from "./broadcast-cases.fixture.ts";
import { broadcastJudge } from "./broadcast-cases.ts";

/** A broadcast over links that lose messages. */
function careless(node: Node, deliver: Deliver<Json>): Broadcast<Json> {
  return {
    broadcast(message) {
      for (const other of node.ids) if (other !== node.id) node.send(other, { type: "message", message });
      deliver(message, node.id);
    },
    handlers: { message: ({ message }, { src }) => deliver(message, src) },
  };
}

function search(promise: BroadcastPromise, program: Program, surprisesMax = 3) {
  return findSmallestFailure(program, broadcastCase(promise), broadcastJudge(promise), surprisesMax);
}

/** A surprise in a few words. */
function describePlace(place: Place | undefined): string {
  if (place === undefined) return "nothing";
  if ("flight" in place) return `${place.kind}: ${place.flight.by} to ${place.flight.message.dest}`;
  return `${place.node} ${place.kind}, lost to ${place.lost.map(({ message }) => message.dest).join(", ")}`;
}

describe("each broadcast keeps its promise despite surprises", () => {
  const isThorough = inject("isThorough");

  test.each([
    ["link", bestEffort, 3],
    ["best-effort", bestEffort, 3],
    ["reliable", reliable, 3],
    ["uniform", uniform, 3],
    ["fifo", fifo, isThorough ? 3 : 2],
    ["causal", causal, isThorough ? 3 : 2],
    // Each message is sent twice: with 3 surprises these are 11,089 runs.
    ["total", total, isThorough ? 2 : 1],
  ] as const)("%s", (promise, broadcast, surprisesMax) => {
    const { runs, failure } = search(promise, asNode(broadcast), surprisesMax);
    expect(failure?.problem).toBeUndefined();
    expect(runs).toBeGreaterThan(1);
  });
});

test("a link that does not recognize repeated messages delivers them twice", () => {
  const program = asNode((node, deliver) => {
    const { broadcast, handlers } = careless(node, deliver);
    const twice = (message: Json) => {
      broadcast(message);
      broadcast(message);
    };
    return { broadcast: twice, handlers };
  });
  expect(search("link", program).failure?.problem).toEqual({ problem: 'n1 delivered "A" twice.' });
});

describe("each promise is broken by the next weaker broadcast", () => {
  test.each([
    ["link", careless, ["cut: n1 to n2"], 'n1 was asked to send "A" and survived, but n2 never delivered it.'],
    ["reliable", bestEffort, ["n1 dies, lost to n3"], 'n2 delivered "A", but n3 never delivered it.'],
    ["uniform", reliable, ["n1 dies, lost to n2, n3"], 'n1 delivered "A", but n2 never delivered it.'],
    ["fifo", uniform, ["late: n1 to n2"], 'n1 sent "A" before "B", but n2 delivered "B" first.'],
    [
      "causal",
      fifo,
      ["late: n1 to n3", "late: n2 to n3"],
      'clients of n2 saw "Lunch?" before "Yes!", but n3 delivered "Yes!" first.',
    ],
    ["total", causal, [], 'n1 delivered "red" before "blue", and n2 the other way round.'],
  ] as const)("%s", (promise, weaker, surprises, problem) => {
    const { failure } = search(promise, asNode(weaker));
    expect(failure?.problem).toMatchObject({ problem });
    expect(failure?.run.surprises.map((place) => describePlace(failure.run.places[place]))).toEqual(surprises);
  });
});
