import { expect, test } from "vitest";
import { parseBench } from "../../hardware/bench.ts";
import type { WorldEvent } from "../../sim/cluster/world-settings.ts";
import { checkHistory } from "../check/index.ts";
import { parseExperiment } from "./experiment.ts";
import { settingsProblem } from "./feasibility/problems.ts";
import { formatExperiment } from "./file/format.ts";
import { withPaper } from "./paper.ts";
import { simulate } from "./simulate.ts";

const bench = parseBench("{ boards: 3, timing: lan }", "bench.yaml");
const parse = (raft: string, faults = "[]") =>
  parseExperiment(`{ name: paper, duration: 8s, raft: { ${raft} }, faults: ${faults} }`, "paper.yaml");

function cutOff(target: string, paper: boolean) {
  const events: Extract<WorldEvent, { kind: "board" }>[] = [];
  const experiment = parse(`paper: ${paper}`, `[{ at: 2s, fault: cut, target: ${target}, for: 3s }]`);
  const run = simulate(experiment, bench, {
    seed: 1,
    onEvent: (event) => event.kind === "board" && events.push(event),
  });
  expect([run.violation, run.liveness, checkHistory(run.history).verdict]).toEqual([null, null, "valid"]);
  const roles = events.flatMap(({ event }) => (event.type === "role" ? [event] : []));
  return { elections: run.elections, roles };
}

test("a follower that returns deposes the leader only in the paper's Raft", () => {
  const [paper, extended] = [cutOff("follower", true), cutOff("follower", false)];
  expect(paper.roles.map(({ role }) => role)).not.toContain("preCandidate");
  expect(paper.elections).toBeGreaterThan(1);
  expect(extended.elections).toBe(1);
});

test.for([true, false])("with paper: %s, a leader that is cut off resigns only with the extensions", (paper) => {
  expect(cutOff("leader", paper).roles.some(({ cause }) => cause === "noMajority")).toBe(!paper);
});

test("the key is stored only if it is set", () => {
  expect(parseExperiment(formatExperiment(parse("paper: true")), "again.yaml").raft.paper).toBe(true);
  expect(formatExperiment(parse("paper: false"))).not.toContain("paper: false");
});

test("it is refused with lease reads, and on real boards", () => {
  expect(() => parse("paper: true, leaseReads: true")).toThrow("Lease reads are unsafe in the paper's Raft");
  expect(withPaper(parse("leaseReads: true"), true).raft.paper).toBeUndefined();
  expect(settingsProblem(parse("paper: true"), "local")).toContain("Only the simulator has the paper's Raft");
  expect(settingsProblem(parse("paper: true"), "simulated")).toBeNull();
});
