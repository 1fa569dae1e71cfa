import { expect, test } from "vitest";
import { grade } from "../../course/grade.ts";
import { allChecks } from "../../course/labs/checks.ts";
import { translate } from "../../course/script/translate.ts";
import { readTabLabs } from "../lab-files.ts";

const labs = readTabLabs().filter(({ needsTerminal }) => !needsTerminal);

test.each(labs)("lab $number works as the tab translates it: its question, and its start", (lab) => {
  const checks = lab.checks.map(({ check }) => check);
  const failing = (file: string, source: string, names = checks) => {
    const bundle = translate(file, source);
    const result = "problem" in bundle ? bundle : grade(allChecks, bundle, names, null);
    if ("problem" in result) throw new Error(`${result.place}: ${result.problem}`);
    return result.failure?.check ?? null;
  };
  const { program, check } = lab.question.run;
  expect(failing(program, lab.example, [check])).toBe(check);
  expect(failing(lab.file, lab.start)).toBe(checks[0]);
  expect(translate(lab.file, lab.answer)).toHaveProperty("code");
});
