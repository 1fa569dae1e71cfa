import { describe, expect, it } from "vitest";
import { parseBench } from "../../../../hardware/bench.ts";
import { mutants } from "../../../../sim/mutants.ts";
import { builtInExperiment } from "../../../base/built-in.ts";
import { checkHistory } from "../../../check/check-events.ts";
import { parseExperiment } from "../../experiment.ts";
import { settingsProblem } from "../../feasibility/problems.ts";
import { formatExperiment } from "../../file/format.ts";
import type { SimulationSettings } from "../../session.ts";
import { simulate } from "../../simulate.ts";

const builtIn = builtInExperiment("zookeeper-follower-cut")?.text ?? "";
const parse = (text: string) => parseExperiment(text, "mine.yaml");

function run(text: string, settings: Partial<SimulationSettings> = {}, bench = "boards: 3") {
  const result = simulate(parse(text), parseBench(bench, "bench.yaml"), { seed: 1, ...settings });
  return { ...result, verdict: checkHistory(result.history).verdict };
}

describe("clients of ZooKeeper's port", () => {
  it("given all operations, when boards are cut off, stall and lose their power, then the history is valid", () => {
    const { history, verdict, violation, liveness } = run(`
duration: 11s
workload: { kind: zookeeper, operationsPerSecond: 60, keys: 1, timeout: 1s, mix: { read: 2, write: 1, cas: 2, append: 1, add: 1, delete: 1 } }
faults:
  - { fault: cut, target: leader, at: 2s, for: 2s }
  - { fault: disk-stall, target: all, at: 6s, for: 2s }
  - { fault: power-cut, target: all, at: 9s, for: 1s }`);
    expect({ verdict, violation, liveness }).toEqual({ verdict: "valid", violation: null, liveness: null });
    const outcomes = history.map(
      ({ type, op, result }) => `${type} ${op}${typeof result === "boolean" ? ` ${result}` : ""}`,
    );
    const ofEachKind = ["read", "write", "cas true", "cas false", "append", "add", "delete true", "delete false"];
    expect([...new Set(outcomes)]).toEqual(expect.arrayContaining(ofEachKind.map((op) => `ok ${op}`)));
    expect(new Set(history.map(({ type }) => type))).toEqual(new Set(["invoke", "ok", "fail", "info"]));
  });

  it("given the built-in experiment, when boards answer sync without asking the leader, then a client reads old data", () => {
    const laws = mutants.find(({ name }) => name === "syncs-without-asking")?.laws;
    expect(run(builtIn, { ...(laws && { laws }), showsDamage: true })).toMatchObject({
      verdict: "invalid",
      violation: { invariant: "after a sync a client sees all earlier changes" },
    });
  });

  it("given reads without sync, then they are linearizable only by a setting of the port, where the experiment's wins", () => {
    const stale = `
duration: 7s
workload: { kind: zookeeper, readMode: stale, besideBoards: true, operationsPerSecond: 120, keys: 1, mix: { read: 20, write: 1, add: 1 } }
faults: [{ fault: cut, target: a follower, at: 2s, every: 1500ms, for: 700ms, times: 3 }]`;
    const port = (isOn: boolean) => `\nprotocols: { zookeeper: { linearizableReads: ${isOn} } }`;
    expect(run(stale).verdict).toBe("invalid");
    expect(run(stale + port(true)).verdict).toBe("valid");
    expect(run(stale, {}, `boards: 3${port(true)}`).verdict).toBe("valid");
    expect(run(stale + port(false), {}, `boards: 3${port(true)}`).verdict).toBe("invalid");
  });

  it("writes the workload and the port's settings as it reads them", () => {
    const { workload } = parse(
      `${builtIn.replace("keys: 1", "session: 6s")}protocols: { zookeeper: { linearizableReads: true } }`,
    );
    expect(parse(formatExperiment({ ...parse(builtIn), workload })).workload).toEqual(workload);
  });

  it("runs on emulated boards unless the clients are beside the boards", () => {
    expect(settingsProblem(parse(builtIn), "qemu")).toContain('write "besideBoards: false"');
    expect(settingsProblem(parse(builtIn.replace("besideBoards: true", "besideBoards: false")), "qemu")).toBeNull();
  });

  it.each([
    ["workload: { kind: zookeeper, hold: 1s }", '"hold" does not apply to the workload "zookeeper"'],
    ["workload: { besideBoards: true }", '"besideBoards" does not apply to a workload of single operations'],
    ["workload: { kind: zookeeper, session: 1s }", "it must be between 4s and 40s"],
    ["workload: { kind: zookeeper, readMode: lease }", "has no lease reads"],
    ["protocols: { zookeeper: true }", "do not use that port"],
    ["protocols: { zookeeper: false }\nworkload: { kind: zookeeper }", 'need the port "zookeeper"'],
    ["protocols: { zookeeper: { port: 2200 } }\nworkload: { kind: zookeeper }", "The bench determines the number"],
  ])("refuses %s", (text, message) => {
    expect(() => parse(`duration: 5s\n${text}`)).toThrow(message);
  });
});
