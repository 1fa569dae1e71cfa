import { expect, test } from "vitest";
import { meshBench } from "../tester/plan/node-bench.ts";
import { drawSeries } from "../tester/plan/swarm.ts";
import { usualSettings } from "../tester/run/run.fixture.ts";
import { requestScriptSchema } from "./schemas.ts";

test("a replay reads all that a series has drawn for its run", () => {
  const backing = { builtIn: ["zookeeper"], outside: [], beforeEach: null };
  const settings = { ...usualSettings, bench: meshBench(3), hasAllFaults: true, backing };
  const draws = drawSeries({ settings, fixed: [], warmUpUs: 0, hub: "n1" }, 1).map(({ draw }) => draw);
  const read = draws.map(
    (draw) => requestScriptSchema.parse({ requests: [], finalReads: [], timeoutMs: 1, draw }).draw,
  );
  expect(draws.some(({ swarm }) => swarm.outlastedNodes !== undefined)).toBe(true);
  expect(read).toEqual(draws);
});
