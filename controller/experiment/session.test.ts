import { describe, expect, test } from "vitest";
import { parseBench } from "../../hardware/bench.ts";
import { builtInBench } from "../base/built-in.ts";
import type { Act } from "./acts.ts";
import { parseExperiment } from "./experiment.ts";
import { allParts } from "./parts.ts";
import type { RunEvent } from "./run-result.ts";
import { Session } from "./session.ts";
import { simulate } from "./simulate.ts";

const bench = parseBench(builtInBench("five-boards")?.text ?? "", "five-boards.yaml");
const experiment = parseExperiment(
  "duration: 6s\nfaults: [{ fault: cut, target: leader, at: 2s, for: 2s }]\nexpect: [linearizable]",
  "short.yaml",
);

/** Runs the experiment with acts, and stops every `stopEveryUs`. */
function run(acts: readonly Act[], stopEveryUs = Number.POSITIVE_INFINITY) {
  const events: RunEvent[] = [];
  const session = new Session(experiment, bench, { seed: 3, onEvent: (event) => events.push(event) }, allParts);
  const advance = (untilUs: number): void => {
    for (let atUs = session.nowUs + stopEveryUs; atUs < untilUs; atUs += stopEveryUs) session.to(atUs);
    session.to(untilUs);
  };
  for (const act of acts) {
    advance(act.atUs);
    session.act(act);
  }
  advance(experiment.durationUs);
  return { session, events };
}

describe("a session", () => {
  test("given stops at any moments, then the run is the same as without", () => {
    const whole = simulate(experiment, bench, { seed: 3 });
    for (const stopEveryUs of [7_001, 16_700, 999_983]) {
      expect(run([], stopEveryUs).session.finish()).toEqual(whole);
    }
  });

  test("given acts, then the same acts give the same run, and others another one", () => {
    const acts: readonly Act[] = [
      { atUs: 1_234_567, name: "cut", target: "pi-2" },
      { atUs: 1_500_000, name: "kill", target: "pi-4" },
      { atUs: 3_000_000, name: "healAll", target: "" },
    ];
    const { fingerprint } = run(acts).session;
    expect(run(acts, 16_700).session.fingerprint).toBe(fingerprint);
    expect(run(acts.slice(0, 2)).session.fingerprint).not.toBe(fingerprint);
  });

  test("given that a person heals a cable that the experiment has cut, then it stays whole", () => {
    const { session, events } = run([{ atUs: 2_100_000, name: "healAll", target: "" }]);
    const steps = events.flatMap((event) => (event.kind === "step" && event.targets.length > 0 ? [event] : []));
    expect(steps.map(({ step, atUs }) => [step, atUs])).toEqual([
      ["begin", 2_000_000],
      ["end", 2_100_000],
    ]);
    expect(session.finish().liveness).toBeNull();
  });

  test("given operations of a person, then they are part of the history", () => {
    const { session } = run([
      { atUs: 1_000_000, name: "write", target: "mine=a=b" },
      { atUs: 1_500_000, name: "read", target: "mine" },
    ]);
    const own = session.history.filter(({ key, type }) => key === "mine" && type === "ok");
    expect(own.map(({ op, result }) => [op, result])).toEqual([
      ["write", null],
      ["read", "a=b"],
    ]);
  });
});
