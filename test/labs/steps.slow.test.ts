/** Does each lab as a learner would: from the starting file to the answer, one instruction at a time. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, inject, test } from "vitest";
import { grade } from "../../controller/course/grade.ts";
import { readLabs } from "../../controller/course/lab-folders.ts";
import { readProgram } from "../../controller/course/lab-programs.ts";
import { allChecks } from "../../controller/course/labs/checks.ts";
import { failureIn } from "../../controller/course/session.ts";
import { readInstructions } from "../../controller/course/steps/read-instructions.ts";
import { readSteps } from "../../controller/course/steps/read-steps.ts";
import { bundleWork } from "./diagnosis.ts";
import { distinctSteps } from "./distinct-steps.ts";

const isThorough = inject("isThorough");

describe.each(readLabs())("lab $number, $title", (lab) => {
  const steps = readSteps(lab);
  const textOf = (page: string) => readFileSync(join(lab.path, page), "utf8");

  test("each step quotes the task, and each numbered instruction has a step", () => {
    for (const { page, instruction } of steps) expect(textOf(page)).toContain(instruction);
    for (const page of new Set(lab.checks.map(({ stage }) => stage?.page ?? "README.md"))) {
      const quotes = steps.filter((step) => step.page === page).map(({ instruction }) => instruction);
      const items = textOf(page).match(/^\d+\. .*/gm) ?? [];
      expect(quotes, page).not.toEqual([]);
      expect(items.filter((item) => !quotes.some((quote) => item.startsWith(quote)))).toEqual([]);
    }
  });

  test("each check has instructions, which fit above the editor", () => {
    const instructions = readInstructions(lab);
    expect([...new Set(instructions.map(({ check }) => check))]).toEqual(lab.checks.map(({ check }) => check));
    for (const { text, lookFor } of instructions) {
      expect(text.length, text).toBeLessThanOrEqual(240);
      if ([19, 21, 23].includes(lab.number)) expect(lookFor?.length, text).toBeLessThanOrEqual(130);
    }
  });

  test.runIf(lab.file.endsWith(".ts"))("the code of each step is the model's, and fits into 72 columns", () => {
    const instructions = readInstructions(lab);
    for (const [at, { previous, program, fields }] of steps.entries()) {
      expect((previous + program).match(/.{73,}/g)).toBeNull();
      expect(fields.has("shows")).toBe(program === previous);
      const shown = instructions[at]?.code.filter((line) => !line.startsWith("-")).map((line) => `${line.slice(1)}\n`);
      if (program !== previous) expect(shown?.join("")).toBe(program);
    }
  });

  test("the steps end with the model answer", () => {
    expect(steps.at(-1)).toMatchObject({ program: readProgram(lab, `answer/${lab.file}`), fails: null });
  });

  // `labs.slow.test.ts` grades the model answer. Lab 23 takes as long as all others together.
  const isGraded = isThorough || lab.number !== 23;
  const unfinished = isGraded ? distinctSteps(steps).filter(({ fails }) => fails !== null) : [];
  test.each(unfinished)("given the work up to $page, $instruction, then $fails fails", async (step) => {
    // The checks that pass take most of the time.
    const checks = lab.checks.map(({ check }) => check).filter((check) => isThorough || check === step.fails);
    const code = await bundleWork(lab, step);
    const result = "problem" in code ? code : grade(allChecks, code, checks, null);
    expect("problem" in result ? result : result.failure?.check).toBe(step.fails);
    const next = steps.slice(steps.indexOf(step) + 1).find(({ previous, program }) => program !== previous);
    expect(failureIn(result)?.problem).toMatch(new RegExp(next?.fields.get("look if") ?? ""));
  });
});
