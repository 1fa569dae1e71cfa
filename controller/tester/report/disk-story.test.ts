import { expect, test } from "vitest";
import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import { broken, type Call } from "../../check/workloads/calls.ts";
import type { DiskStop } from "../world/disk/node-directory.ts";
import { suspectStops } from "./disk-story.ts";
import type { ReportedRun } from "./figures.ts";

function call(node: string, invokedAtUs: number): Call {
  const ending = { answer: {}, outcome: "ok", completedAtUs: invokedAtUs + 10 } as const;
  return { client: "c1", node, request: {}, invokedAtUs, isFinal: false, ...ending };
}

function stop(node: string, atUs: number, damaged: number): DiskStop {
  return { node, kind: "power-cut", atUs, operations: [], unflushed: damaged, damaged, isMidUpdate: false };
}

/** n0 takes a write at 100 and passes it to n2. n1 gives a wrong answer at 900. n3 has no part in that. */
function suspectsAmong(diskStops: readonly DiskStop[]): readonly string[] {
  const message = { src: "n0", dest: "n2", body: {} };
  const events: NodeEvent[] = [{ kind: "message", atUs: 105, by: "n0", message, arrivedUs: 106, lost: null }];
  const deadEnd = { wrong: 1, got: "", expected: [], moreExpected: 0, notes: [], undecided: [] };
  const promises = [{ ...broken("linearizable", "", [call("n0", 100), call("n1", 900)]), deadEnd }];
  const run = { result: { diskStops, events, failure: null }, judged: { promises } };
  return suspectStops(run as unknown as ReportedRun).map(({ node }) => node);
}

test.each([
  ["no stop of a node without a part in the calls", [stop("n3", 500, 1)], []],
  ["no harmless stop of a node that has answered rightly", [stop("n0", 500, 0)], []],
  ["no stop of such a node before the calls", [stop("n0", 50, 1)], []],
  ["only the damage at the node with the wrong answer", [stop("n0", 400, 1), stop("n1", 500, 1)], ["n1"]],
  ["otherwise the damage at a node that got the write", [stop("n1", 400, 0), stop("n2", 500, 1)], ["n2"]],
  ["otherwise any stop of the node with the wrong answer", [stop("n1", 50, 0), stop("n3", 500, 1)], ["n1"]],
])("a report shows %s", (_, stops, expected) => {
  expect(suspectsAmong(stops)).toEqual(expected);
});
