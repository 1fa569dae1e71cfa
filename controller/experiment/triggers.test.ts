import { expect, test } from "vitest";
import { parseBench } from "../../hardware/bench.ts";
import { parseExperiment } from "./experiment.ts";
import type { Experiment } from "./model.ts";
import { allParts } from "./parts.ts";
import type { RunEvent } from "./run-result.ts";
import { Session } from "./session.ts";
import { simulate } from "./simulate.ts";

const bench = parseBench("boards: 3", "bench.yaml");
const times = { firstUs: 0, untilUs: 3_000_000, timesMax: 2 };
const experiment: Experiment = {
  ...parseExperiment("name: winners\nduration: 3s", "winners.yaml"),
  faults: [
    {
      fault: { kind: "power-cut", target: { kind: "all" } },
      schedule: { kind: "triggered", on: "wins an election", afterUs: 300, hitsThatBoard: true, ...times },
      lastsUs: 5_000,
      line: 1,
    },
  ],
};

test("given a power cut that a won election triggers twice, then it hits the first two winners just after their wins", () => {
  const events: RunEvent[] = [];
  const run = simulate(experiment, bench, { seed: 1, onEvent: (event) => events.push(event) });
  const wins = events.flatMap((each) =>
    each.kind === "board" && each.event.type === "role" && each.event.role === "leader" ? [each] : [],
  );
  expect(wins.length).toBeGreaterThan(2);
  expect(events.filter(({ kind }) => kind === "step")).toMatchObject(
    wins.slice(0, 2).flatMap(({ atUs, board }) => [
      { step: "begin", atUs: atUs + 300, targets: [board] },
      { step: "end", atUs: atUs + 5_300, targets: [board] },
    ]),
  );
  expect(run).toMatchObject({ violation: null, liveness: null, faults: { "power-cut": 2 } });
});

test("given a triggered fault, when the run is stopped again and again, then it is the same run", () => {
  const session = new Session(experiment, bench, { seed: 1 }, allParts);
  while (session.isRunning) session.to(Math.min(session.nowUs + 777, experiment.durationUs));
  expect(session.finish().fingerprint).toBe(simulate(experiment, bench, { seed: 1 }).fingerprint);
});
