/** Tests every lab with right answers and with common mistakes, as mutants test Raft. The gate tries only the model answer. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, inject, test } from "vitest";
import { type Grade, grade, trySeeds } from "../grade.ts";
import { hintsFor } from "../hint.ts";
import type { Lab } from "../lab.ts";
import { readLabs } from "../lab-folders.ts";
import { readProgram } from "../lab-programs.ts";
import { bundleOfLab } from "../script/bundle.ts";
import { isExperiment } from "../script/experiment-bundle.ts";
import type { Bundle, Mistake } from "../script/learner.ts";
import type { CheckName } from "./checks.ts";
import { allChecks } from "./checks.ts";

const isThorough = inject("isThorough");

/** The CPU time in which each mistake must be caught. */
const cpuSecondsOfSmallCase = { usual: 2, stages: 5 };
/** A long case runs only after all small ones. */
const cpuSecondsOfLongCase = 8;
/** These stages run a hundred schedules or more, and only after all other stages. */
const isLongStage = (check?: string): boolean => check === "raft-hostile" || check === "raft-snapshot";
/** These run only after hundreds of schedules, or thousands of merges. */
const lateChecks = ["paxos-repeats", "paxos-restarts", "paxos-progress", "list", "text"];
const cpuSecondsOfHostile = 15;

/** These checks try thousands of lies, or hundreds of schedules, which takes seconds. */
const isQuick = (check: CheckName): boolean => check !== "agreement" && !isLongStage(check);

/** Added to a learner's script: each exported function prints when it is called, also one inside an exported object. */
const printEachCall = `
module.exports = (function printing(value) {
  if (typeof value === "function") return (...given) => (console.log("called"), value(...given));
  if (value?.constructor !== Object) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, printing(each)]));
})(module.exports);`;

describe.each(readLabs())("lab $number, $title", (lab) => {
  const checks = lab.checks.map(({ check }) => check);
  const usualCpuSeconds = cpuSecondsOfSmallCase[lab.anyLanguage === undefined ? "usual" : "stages"];

  test("given the starting point, then it runs and fails the first check", async () => {
    const { failure, results } = gradeOf(checks, await bundled(lab, `start/${lab.file}`));
    expect(failure?.check).toBe(checks[0]);
    expect(failure?.story.join()).not.toContain("stopped with an error");
    expect(results).toHaveLength(1);
    // The page shows no text diagrams.
    const isDrawn = failure?.drawing !== undefined || (failure?.figures ?? []).length > 0;
    if (!isExperiment(lab.file)) expect(isDrawn).toBe(failure?.picture.length !== 0);
  });

  test.each([`answer/${lab.file}`, ...(isThorough ? otherAnswersIn(lab) : [])])(
    "given %s, then all promises hold",
    async (file) => {
      const answer = await bundled(lab, file);
      const tried = checks.filter((check) => isThorough || isQuick(check));
      expect((isThorough ? verdictOf : gradeOf)(tried, answer).failure).toBeNull();
    },
  );

  const steps = new Set(lab.checks.flatMap(({ stage }) => stage?.answer ?? []).filter((step) => step !== "answer"));
  test.each(isThorough ? [...steps] : [])(
    "given %s, then it passes its stages, and leaves the next one to do",
    async (step) => {
      const next = checks[lab.checks.findLastIndex(({ stage }) => stage?.answer === step) + 1];
      expect(gradeOf(checks, await bundled(lab, `${step}/${lab.file}`)).failure?.check).toBe(next);
    },
  );

  test.runIf(isThorough || isQuick(lab.question.run.check))(
    "given the question, then its run shows the answer",
    async () => {
      const { program, check } = lab.question.run;
      expect(gradeOf([check], await bundled(lab, program)).failure).not.toBeNull();
    },
  );

  test.each(isThorough ? mistakesIn(lab) : [])(
    "given the mistake $name, then its hint is shown",
    async ({ name, source, check, hint }) => {
      const code = await bundled(lab, `wrong/${name}`);
      const began = cpuSecondsOfThread();
      const { failure } = verdictOf(checks, code);
      const cpuSeconds = cpuSecondsOfThread() - began;
      expect(failure?.check).toBe(check);
      expect(failure && hintsFor(lab, failure, source)[0]?.name, failure?.problem).toBe(hint);
      if (lab.anyLanguage !== undefined) expect(failure?.rule).toBeDefined();
      const isLong = /in a long case|with unusual strings|random run/.test(failure?.found ?? "");
      const cpuSecondsMax = isLongStage(check) ? cpuSecondsOfHostile : usualCpuSeconds;
      const isLate = isLong || lateChecks.includes(check);
      expect(cpuSeconds).toBeLessThan(isLate ? cpuSecondsOfLongCase : cpuSecondsMax);
    },
  );
});

const labsWithCode = readLabs().filter(({ file }) => file.endsWith(".ts"));

test.each(isThorough ? labsWithCode : labsWithCode.slice(0, 1))(
  "given code that prints in lab $number, then its failure shows the output",
  async (lab) => {
    const { code, map } = await bundled(lab, `start/${lab.file}`);
    const checks = lab.checks.map(({ check }) => check);
    const { failure } = gradeOf(checks, { code: `${code}\n${printEachCall}`, map });
    expect(failure?.prints.map(({ text }) => text)).toContain("called");
  },
);

/** The CPU time of this thread on Linux. Elsewhere that of the process, which includes V8's background threads. */
function cpuSecondsOfThread(): number {
  const path = "/proc/thread-self/schedstat";
  if (existsSync(path)) return Number.parseInt(readFileSync(path, "utf8"), 10) / 1_000_000_000;
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000_000;
}

/** Right answers that differ from the model answer. Each lab with code must have one. */
function otherAnswersIn({ path, file }: Lab): readonly string[] {
  return isExperiment(file) ? [] : readdirSync(join(path, "right")).map((name) => `right/${name}`);
}

/** The common mistakes in a lab. */
function mistakesIn(lab: Lab) {
  return readdirSync(join(lab.path, "wrong")).map((name) => {
    const text = readFileSync(join(lab.path, "wrong", name), "utf8");
    const [, check, hint] = /^(?:\/\/|#) fails: ([\w-]+), hint: ([\w-]+)$/m.exec(text) ?? [];
    return { name, source: readProgram(lab, `wrong/${name}`), check, hint };
  });
}

async function bundled(lab: Lab, file: string): Promise<Bundle> {
  return withoutMistake(await bundleOfLab(lab, file));
}

function gradeOf(checks: readonly CheckName[], code: Bundle): Grade {
  return withoutMistake(grade(allChecks, code, checks, null));
}

/** The grade with the late random cases, as a learner and a teacher get it. */
function verdictOf(checks: readonly CheckName[], code: Bundle): Grade {
  const first = gradeOf(checks, code);
  return first.failure === null ? withoutMistake(trySeeds(allChecks, code, first.results)) : first;
}

function withoutMistake<Result extends object>(result: Result | Mistake): Result {
  if ("problem" in result) throw new Error(`${result.place}: ${result.problem}`);
  return result;
}
