import { expect, test } from "vitest";
import { grade } from "../../grade.ts";
import { findLab } from "../../lab-folders.ts";
import { bundleOfLab } from "../../script/bundle.ts";
import { allChecks } from "../checks.ts";

test("the summary claims all runs only for two nodes, since the search of three leaves some out", async () => {
  const lab = findLab("17");
  const { results } = grade(allChecks, await bundleOfLab(lab, `answer/${lab.file}`), ["counter"], null);
  expect(results[0].summary).toMatch(/^holds in all runs of 2 nodes .*, and in selected runs of 3 with up to 8 steps/);
});
