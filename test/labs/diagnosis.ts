/** Grades unfinished work as `adrift lab` does, and checks that the result is one that a learner can use. */

import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "@babel/parser";
import { isLoop, type Node, traverseFast } from "@babel/types";
import type { LabFailure } from "../../controller/course/grade.ts";
import type { Judge } from "../../controller/course/judge/judge.ts";
import type { Lab } from "../../controller/course/lab.ts";
import { realRunsFile } from "../../controller/course/labs/20-the-real-thing/real-servers.ts";
import type { CheckName } from "../../controller/course/labs/checks.ts";
import { bundle } from "../../controller/course/script/bundle.ts";
import { isExperiment, secondRunFile } from "../../controller/course/script/experiment-bundle.ts";
import type { Bundle, Mistake } from "../../controller/course/script/learner.ts";
import type { Step } from "../../controller/course/steps/read-steps.ts";
import { gradeText, mistakeText, type Page } from "../../controller/course/terminal/lab-text.ts";
import { messageOf } from "../../device/errors.ts";

/** What a learner gets after a save. */
export type Diagnosis = {
  /** The text in the terminal. */
  readonly text: string;
  readonly failure: LabFailure | null;
  /** Adrift's shortcomings. Empty for a pass, a syntax error with its line, and a failure with a run. */
  readonly violations: readonly string[];
};

type Work = Pick<Step, "program" | "realRuns">;

/** More than any loop of a model answer needs. */
const iterationsMax = 5_000;

/** Grades work with the lab's checks, up to the first that fails. */
export async function diagnose(judge: Judge, lab: Lab, work: Work): Promise<Diagnosis> {
  try {
    const diagnosis = await gradeWork(judge, lab, work);
    const violations = [...diagnosis.violations, ...violationsInText(diagnosis.text)];
    const blamesLoop = /Does\s+(?:this|a)\s+loop/.test(diagnosis.text);
    if (blamesLoop && !(await hasEndlessLoop(judge, lab, work))) violations.push("a loop is blamed, but all end");
    return { ...diagnosis, violations };
  } catch (error) {
    return { text: messageOf(error), failure: null, violations: ["a fault of Adrift"] };
  }
}

/** Compiles work in a folder of its own. Its real runs are those that the model answer has recorded. */
export async function bundleWork(lab: Lab, { program, realRuns }: Work): Promise<Bundle | Mistake> {
  const folder = mkdtempSync(join(tmpdir(), "adrift-lab-"));
  try {
    writeFileSync(join(folder, lab.file), program);
    if (realRuns > 0 && lab.adapters === undefined) {
      copyFileSync(join(lab.path, "answer", secondRunFile), join(folder, secondRunFile));
    } else if (realRuns > 0) {
      const runs: unknown[] = JSON.parse(readFileSync(join(lab.path, "answer", realRunsFile), "utf8"));
      writeFileSync(join(folder, realRunsFile), JSON.stringify(runs.slice(0, realRuns)));
    }
    return await bundle(folder, lab.file);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Whether a check waits for a run that the learner starts on a real bench. */
export function needsRealRun(check: CheckName): boolean {
  return /^(?:second-bench|real-)/.test(check);
}

async function gradeWork(judge: Judge, lab: Lab, work: Work): Promise<Diagnosis> {
  const page = pageOf(work);
  const code = await bundleWork(lab, work);
  if ("problem" in code) {
    const violations = code.place === null ? ["a syntax error without its line"] : [];
    return { text: mistakeText(code, page), failure: null, violations };
  }
  const checks = lab.checks.map(({ check }) => check);
  const result = await judge.ask({ kind: "grade", bundle: code, checks, earlier: null });
  if ("problem" in result) return { text: mistakeText(result, page), failure: null, violations: ["no run"] };
  const { failure } = result;
  const violations = failure === null ? [] : await violationsInRun(judge, lab, code, failure);
  return { text: gradeText(lab, result, page), failure, violations };
}

async function violationsInRun(judge: Judge, lab: Lab, code: Bundle, failure: LabFailure): Promise<readonly string[]> {
  const { check, story, picture, again } = failure;
  if (needsRealRun(check)) return [];
  if ("escapedFrom" in Object(again)) return ["an error escaped from its run"];
  if (story.length === 0 && picture.length === 0) return ["neither a story nor a picture"];
  // Experiments need a terminal.
  if (isExperiment(lab.file)) return [];
  const traced = await judge.ask({ kind: "trace", bundle: code, check, failure });
  return "problem" in traced || !traced.trace?.steps.length ? ["no trace for the page"] : [];
}

function violationsInText(text: string): readonly string[] {
  const violations: string[] = [];
  if (/\b(?:controller|device|sim|node_modules)[/\\]|node:internal|file:\/\/|^\s+at .*:\d+:\d+/m.test(text)) {
    violations.push("a path of Adrift");
  }
  if (/__name\(|\bthis\.#|\)=>|\bimport_\w+|\[native code\]/.test(text)) violations.push("source code of Adrift");
  return violations;
}

/** Grades the work again with a counter in each loop, which does not depend on Adrift's limits or on a clock. */
async function hasEndlessLoop(judge: Judge, lab: Lab, work: Work): Promise<boolean> {
  const additions: { readonly at: number; readonly code: string }[] = [];
  const wrap = ({ start, end }: Node, code: string) =>
    additions.push({ at: start ?? 0, code: `{ ${code}` }, { at: end ?? 0, code: "}" });
  traverseFast(parse(work.program, { sourceType: "module", plugins: ["typescript"] }), (node) => {
    if (!isLoop(node)) return;
    wrap(node, "let iterations = 0;");
    wrap(node.body, `if (++iterations > ${iterationsMax}) throw new Error("ENDLESS");`);
  });
  const program = additions
    .toSorted((one, other) => one.at - other.at)
    .reduceRight((text, { at, code }) => text.slice(0, at) + code + text.slice(at), work.program);
  const { failure } = await gradeWork(judge, lab, { ...work, program });
  return failure?.problem.includes("ENDLESS") ?? false;
}

function pageOf({ program }: Work): Page {
  const lines = program.split("\n");
  return {
    columns: 140,
    paint: (_, text) => text,
    lineAt: (place) => lines[Number(place.split(":")[1]) - 1]?.trim() ?? null,
  };
}
