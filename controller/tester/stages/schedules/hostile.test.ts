import { expect, test } from "vitest";
import { parseSchedule } from "../../plan/stage-schedule.ts";
import { casesOfStage, drawnCase } from "./plots.ts";

test.each([1, 2, 3, 5, 7, 30])("with %i nodes, each hostile schedule is one that --schedule accepts", (nodeCount) => {
  for (const each of casesOfStage("hostile", { nodeCount })) {
    expect(each.nodeCount).toBe(nodeCount);
    expect(parseSchedule(each.schedule).length).toBeGreaterThan(0);
  }
});

test("another first seed, and the cases that --runs adds, repeat no schedule of the stage", () => {
  const own = [1, 2].flatMap((firstSeed) => casesOfStage("hostile", { firstSeed }));
  const all = [...own, ...own.slice(0, 50).map(({ seed }) => drawnCase("hostile", seed))];
  expect(new Set(all.map(({ schedule }) => schedule)).size).toBe(all.length);
});
