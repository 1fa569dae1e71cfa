import { describe, expect, it } from "vitest";
import { builtInBench } from "../../base/built-in.ts";
import { formatPromise } from "../../experiment/file/expectations.ts";
import { prepare } from "../../runs/prepare.ts";

function prepared(text: string, kind: "qemu" | "local" = "qemu", bench = "three-boards") {
  const file = { name: "test.yaml", text: `name: test\nduration: 10s\n${text}\n` };
  return prepare(file, kind, () => builtInBench(bench) ?? { name: bench, text: "" });
}

describe("an experiment for emulated boards", () => {
  it("has the same faults, and four times as long timers, timeouts and promises of time", () => {
    const text =
      "faults: [{ fault: cut, target: leader, at: 1s, for: 2s }]\nexpect: [linearizable, leader within 2s of fault]";
    const written = prepared(text, "local").experiment;
    const { experiment, bench } = prepared(text);
    expect(experiment.faults).toEqual(written.faults);
    expect(experiment.expect.map(({ promise }) => formatPromise(promise))).toEqual([
      "linearizable",
      "leader within 8s of fault",
    ]);
    expect(experiment.workload).toMatchObject({
      timeoutUs: 4 * written.workload.timeoutUs,
      retryAfterUs: 4 * written.workload.retryAfterUs,
    });
    expect(bench.timing).toMatchObject({ heartbeatMs: 200, electionMinMs: 1_200, electionMaxMs: 2_400 });
  });

  it("given a bad disk, then it is rejected with its line", () => {
    expect(() => prepared("faults:\n  - { fault: disk-full, target: leader, at: 1s, for: 2s }")).toThrow(
      /test\.yaml:4.*A qemu bench does not support the fault "disk-full"/,
    );
  });

  it("given a broker that goes down, then it is rejected only if the broker runs on a board", () => {
    const down = (broker: string) => `faults: [{ fault: broker-down, target: ${broker}, at: 1s, for: 2s }]`;
    expect(prepared(down("broker")).experiment.faults).toHaveLength(1);
    expect(() => prepared(down("inbox-2"), "qemu", "inbox-per-board")).toThrow(/inbox-2 .* use "crash" on pi-2/);
  });
});
