/** A run as a suite of JUnit. Its class is the command line, which has all that distinguishes the runs of a job. */

import { painter } from "../base/paint.ts";
import type { ConcludedRun } from "../experiment/analysis/conclude.ts";
import type { JunitCase, JunitSuite } from "../experiment/report/junit.ts";
import { runText } from "../experiment/report/run-text.ts";
import type { ReportedRun } from "../tester/report/figures.ts";
import { testText } from "../tester/report/text.ts";

type Suite = Omit<JunitSuite, "seconds">;

const layout = { columns: 120, paint: painter(false), linesMax: 60 };

/** A run of an experiment, with what could not be cleaned up after it. */
export function experimentSuite(concluded: ConcludedRun, leftovers: readonly string[], commandLine: string): Suite {
  const { verdict, expectations, findings } = concluded.judgement;
  const cases = [
    ...expectations.map(({ expects: name, met, detail: reason }): JunitCase => {
      return { name, verdict: met === null ? "unknown" : met ? "valid" : "invalid", reason };
    }),
    ...findings.map(({ by, detail }): JunitCase => ({ name: by, verdict: "invalid", reason: detail })),
    ...leftovers.map((reason): JunitCase => ({ name: "clean-up", verdict: "unknown", reason })),
  ];
  return {
    name: concluded.experiment.name,
    className: commandLine,
    verdict,
    cases,
    output: runText(concluded, layout),
  };
}

/** One run of own nodes, or a whole stage. */
export function testRunSuite(testRun: ReportedRun, name: string, commandLine: string): Suite {
  const { verdict, promises: cases } = testRun.judged;
  // A stage or a series is one test, whichever of its runs is reported.
  const run = testRun.runs > 1 && (testRun.result.stage ?? testRun.series) === undefined ? `, run ${testRun.runs}` : "";
  const part = testRun.stages === undefined ? run : `, stage ${testRun.result.stage?.stageCase.stage}`;
  return { name: name + part, className: commandLine + part, verdict, cases, output: testText(testRun, layout) };
}
