/** Unfinished work always gets a pass, a syntax error with its line, or a failure with a run. */

import { afterAll, describe, expect, test } from "vitest";
import { Judge } from "../../controller/course/judge/judge.ts";
import { readLabs } from "../../controller/course/lab-folders.ts";
import { readSteps } from "../../controller/course/steps/read-steps.ts";
import { applied } from "../fuzz/changes.ts";
import { wholeNumber } from "../fuzz/options.ts";
import { testSeed } from "../seed.ts";
import { diagnose } from "./diagnosis.ts";
import { distinctSteps } from "./distinct-steps.ts";
import { drawSlips, slipText } from "./slips.ts";

const slipsPerLab = wholeNumber(process.env["ADRIFT_SLIPS"] ?? "2");

const judge = new Judge(false);
afterAll(() => judge.close());

describe.each(readLabs())("lab $number, $title", (lab) => {
  const unfinished = distinctSteps(readSteps(lab)).filter(({ fails }) => fails !== null);
  test.each(unfinished)("given the work up to $page, $instruction, then its failure has a run", async (step) => {
    const checks = lab.checks.filter(({ check }) => check === step.fails);
    const { text, failure, violations } = await diagnose(judge, { ...lab, checks }, step);
    expect(violations, text).toEqual([]);
    expect(failure?.check).toBe(step.fails);
  });

  test.each(drawSlips(lab, slipsPerLab, testSeed))(
    "given the slip $name, $kind, then the result is a pass, a syntax error or a run",
    async (slip) => {
      const { text, violations } = await diagnose(judge, lab, { ...slip.step, program: applied(slip).text });
      const command = `npm run labs:slips -- ${lab.number} --only ${slip.name}`;
      expect(violations, `${slipText(lab, slip)}\n\n${text}\nTo repeat it: ${command}\n`).toEqual([]);
    },
  );
});
