import { expect, test } from "vitest";
import { grade } from "../../grade.ts";
import { findLab } from "../../lab-folders.ts";
import { readProgram } from "../../lab-programs.ts";
import { allChecks } from "../checks.ts";
import { readServerExperiment } from "./real-servers.ts";

const lab = findLab("20");

test.each([
  ["n0", true],
  ["n2", false],
  ["a follower", false],
])("given a long cut of %s, then our cache loses writes only if Redis does: %s", (target, isPassed) => {
  const text = readProgram(lab, `answer/${lab.file}`).replace("target: leader", `target: ${target}`);
  const code = `module.exports = ${JSON.stringify(readServerExperiment(text, lab.file, []))};`;
  const map = JSON.stringify({ sources: [], mappings: "" });
  expect(grade(allChecks, { code, map }, ["our-cache"], null)).toMatchObject({ results: [{ isPassed }] });
});

test.each([
  ["sentinel.py", "other.py", 2],
  ["nodes: 3", "nodes: 2", 4],
  ["nodes: 3", "", 1],
])("given that '%s' becomes '%s', then the lab refuses the experiment at line %i", (before, after, line) => {
  const text = readProgram(lab, `answer/${lab.file}`).replace(before, after);
  expect(readServerExperiment(text, lab.file, [])).toMatchObject({ place: `${lab.file}:${line}` });
});
