/** A reporter for Vitest that writes what `.ci/results.sh` counts: a line for each finished test, and the seconds of each file. */

import { appendFileSync } from "node:fs";
import type { Reporter, TestCase, TestModule } from "vitest/node";

const messageLengthMax = 300;

// biome-ignore lint/style/noDefaultExport: Vitest loads a reporter's default export.
export default class GateReporter implements Reporter {
  onTestModuleEnd(file: TestModule): void {
    // Unlike the times of the tests, these include imports and hooks, such as an installation in `beforeAll`.
    const { collectDuration, duration } = file.diagnostic();
    const time = `TIME: ${Math.round((collectDuration + duration) / 1_000)} ${file.relativeModuleId}`;
    const brokenHooks = [file, ...file.children.allSuites()].flatMap((suite) => suite.errors());
    const failures = brokenHooks.map(({ message }) => failureLine(file.relativeModuleId, message));
    const lines = [time, ...failures, ...[...file.children.allTests()].flatMap(linesOf)];
    appendFileSync(process.env["ADRIFT_GATE_REPORT"] ?? "/dev/stdout", `${lines.join("\n")}\n`);
  }
}

function linesOf(test: TestCase): readonly string[] {
  const { state, errors } = test.result();
  if (state !== "failed") return state === "passed" ? ["PASSED"] : [];
  return [failureLine(`${test.module.relativeModuleId} > ${test.fullName}`, errors[0]?.message ?? "")];
}

function failureLine(place: string, message: string): string {
  return `FAILED: ${place}: ${message.slice(0, messageLengthMax)}`.replaceAll("\n", " ");
}
