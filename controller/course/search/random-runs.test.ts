import { expect, test } from "vitest";
import type { Program } from "../../../device/node/index.ts";
import { createRandom } from "../../../device/random.ts";
import { hostOf } from "../../../sim/nodes/node-host.ts";
import type { Flight, NodeEvent } from "../../../sim/nodes/nodes.ts";
import { type Grade, grade, trySeeds } from "../grade.ts";
import { allChecks } from "../labs/checks.ts";
import { traceOf, traceOfPlay } from "../scenes/tracing.ts";
import { endInCalm } from "./calm.ts";
import { FreeRun } from "./free-run.ts";
import type { Fault, RunRules, Scenario } from "./scenario.ts";
import { playAtRandom } from "./scheduler.ts";

const map = JSON.stringify({ version: 3, sources: [], names: [], mappings: "" });
const setup = { ids: ["n1", "n2", "n3", "n4"], stepsMax: 30, requestsMax: 3 };

const greeter: Program = (node) => ({
  greet() {
    for (const id of node.ids) node.send(id, { type: "hello" });
  },
  hello() {},
});

function runsWith(faults: readonly Fault[]) {
  const requestsAt = () => [{ label: "greet", body: { type: "greet" } }];
  const rules: RunRules = { start: hostOf(greeter), requestsAt };
  const scenario: Scenario = { runs: { early: 0, late: 0 }, setups: [setup], faults, rulesOf: () => rules };
  return Array.from({ length: 100 }, (_, seed) => {
    const run = new FreeRun(scenario, setup, rules, seed);
    playAtRandom(run, setup, createRandom(seed));
    endInCalm(run, 2_000);
    return run.world.log;
  });
}

function faultsIn(log: readonly NodeEvent[]): readonly Fault[] {
  const flights = log.filter((event): event is Flight => event.kind === "message");
  const [deaths, starts] = ["dies", "starts"].map((kind) => log.filter((event) => event.kind === kind).length);
  const restarts = (starts ?? 0) - setup.ids.length;
  const seen = {
    lose: flights.some(({ lost }) => lost === "noise"),
    repeat: new Set(flights.map(({ message }) => message)).size < flights.length,
    restart: restarts > 0,
    die: (deaths ?? 0) > restarts,
  };
  return (Object.keys(seen) as Fault[]).filter((fault) => seen[fault]);
}

test.each<[readonly Fault[]]>([[[]], [["lose"]], [["repeat"]], [["restart"]], [["die"]]])(
  "given the faults %j, then the runs have these and no others",
  (faults) => expect([...new Set(runsWith(faults).flatMap(faultsIn))]).toEqual(faults),
);

test("given deaths, then a majority survives, and each message between survivors arrives", () => {
  for (const log of runsWith(["die"])) {
    const dead = log.flatMap((event) => (event.kind === "dies" ? event.node : []));
    const missing = log.filter((event): event is Flight => event.kind === "message" && event.arrivedUs === null);
    expect(dead.length).toBeLessThan(2);
    expect(missing.filter(({ by, message }) => !dead.includes(by) && !dead.includes(message.dest))).toEqual([]);
  }
});

test("given a node that polls each millisecond, then the calm lasts until its timer of an hour has ended", () => {
  const slow: Program = (node) => {
    const poll = () => void node.after(1, poll);
    if (node.id === "n1") poll();
    if (node.id === "n2") node.after(3_600_000, () => node.send("n2", { type: "done" }));
    return { greet() {}, done() {} };
  };
  const isDone = (event: NodeEvent) => event.kind === "message" && event.message.body.type === "done";
  const rules: RunRules = {
    start: hostOf(slow),
    requestsAt: () => [],
    judgeEnd: ({ log }) => (log.some(isDone) ? null : "It waits."),
  };
  const scenario: Scenario = { runs: { early: 0, late: 0 }, setups: [setup], faults: [], rulesOf: () => rules };
  expect(endInCalm(new FreeRun(scenario, setup, rules, 1), 10)).toBe("It waits.");
  expect(endInCalm(new FreeRun(scenario, setup, rules, 1), 10_000)).toBeNull();
});

/** A phone whose timer matters, and a shop that forgets at a restart which orders it has counted. */
const forgetful = {
  map,
  code: `
    exports.phone = (node) => {
      const send = (number) => (node.send("shop", { type: "order", number }), node.after(100, () => send(number)));
      return { tap: ({ number }) => void send(number) };
    };
    exports.shop = (node) => {
      const seen = new Set();
      return {
        order({ number }) {
          if (!seen.has(number)) node.save((node.saved ?? 0) + 1);
          seen.add(number);
        },
        read: () => ({ total: node.saved ?? 0 }),
      };
    };`,
};

function randomFailure(): NonNullable<Grade["failure"]> {
  const result = trySeeds(allChecks, forgetful, [{ check: "restarts", isPassed: true, summary: "" }]);
  if ("problem" in result || result.failure === null) throw new Error("The random runs find nothing.");
  return result.failure;
}

test("given a failing run, then it is the same each time, and has only the steps that it needs", () => {
  const failure = randomFailure();
  expect(randomFailure()).toEqual(failure);
  expect(Object(failure.again).steps.length).toBeLessThanOrEqual(4);
  expect(failure.story.map(({ text }) => text)).toContain("shop restarts, without what it had not saved.");
});

test("given a failing run, then its moves show the same problem when they are played by hand", () => {
  const failure = randomFailure();
  const { play = null } = traceOf(allChecks.restarts, forgetful, failure) ?? {};
  const played = traceOfPlay(allChecks.restarts, forgetful, play);
  expect(played?.problem).toBe(failure.problem);
  expect(played?.skipped).toBeUndefined();
});

test("given the steps of an earlier failure, then they are repeated, but are no verdict", () => {
  const { again } = randomFailure();
  expect(grade(allChecks, forgetful, ["restarts"], { check: "restarts", again })).toMatchObject({
    failure: { found: "the same case as before" },
    isRepeated: true,
  });
});
