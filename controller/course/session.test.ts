import { expect, test } from "vitest";
import type { EarlierFailure } from "./grade.ts";
import { answerTo } from "./judge/answer.ts";
import type { Job } from "./judge/jobs.ts";
import { findLab } from "./lab-folders.ts";
import { allChecks } from "./labs/checks.ts";
import { bundleOfLab } from "./script/bundle.ts";
import { failureIn, LabSession } from "./session.ts";

const lab = findLab("8");
const judge = { ask: async (job: Job) => Object(answerTo(job, allChecks)).answer, interrupt: () => undefined };

/** Grades the model answer, with a lease that is too long whenever `when` holds. */
async function gradeOf(when: string, earlier: EarlierFailure | null) {
  const answer = await bundleOfLab(lab, `answer/${lab.file}`);
  if ("problem" in answer) throw new Error(answer.problem);
  const code = `${answer.code}
    const right = module.exports.leaseUntil;
    const wrong = (start, end, timeout, drift) => (${when} ? end + 9 * timeout : right(start, end, timeout, drift));
    module.exports = { ...module.exports, leaseUntil: wrong };`;
  const bundle = async () => ({ ...answer, code });
  const desk = {
    source: "",
    progress: { isPassed: false, earlier },
    identify: () => ({}),
    bundle,
    bundleExample: bundle,
  };
  const result = await new LabSession(lab, desk, judge).grade({ onProgress() {}, isCancelled: () => false });
  return { result, progress: desk.progress };
}

/** A case that fails a long lease, and whose election timeout no check draws. */
async function unusualCase(): Promise<EarlierFailure> {
  const { check, again } = failureIn((await gradeOf("true", null)).result) ?? expect.unreachable();
  return { check, again: { ...Object(again), timeoutMs: 77_777 } };
}

test("given code that fails only the case of an earlier version, then it gets the grade that a teacher sees", async () => {
  const { result, progress } = await gradeOf("timeout === 77_777", await unusualCase());
  expect(result).toEqual((await gradeOf("timeout === 77_777", null)).result);
  expect(progress).toEqual({ isPassed: true, earlier: null });
});

test("given code that fails the same check in other cases too, then the case of the earlier version stays", async () => {
  const earlier = await unusualCase();
  const { result, progress } = await gradeOf("true", earlier);
  expect(result).toMatchObject({ results: [{ isPassed: false }], failure: { found: "the same case as before" } });
  expect(progress).toEqual({ isPassed: false, earlier });
});
