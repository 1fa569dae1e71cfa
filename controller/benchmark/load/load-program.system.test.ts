import { expect, it, onTestFinished } from "vitest";
import { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { startLoadProgram } from "./load-program.ts";

function runWith(script: string) {
  const cleanup = new CleanupProcess();
  onTestFinished(() => cleanup.release());
  const generator = startLoadProgram([process.execPath, "-e", script], cleanup);
  return generator.run({ operation: "write", inFlight: 2, durationMs: 5, keys: 1, valueBytes: 8 });
}

it("given a program's duration and latencies, then they are the result of the loop", async () => {
  const result = await runWith("console.log(6000, [30, 10, 20].join())");
  expect(result).toEqual({ operations: 3, failed: 0, durationMs: 6, p50Us: 20, p99Us: 30 });
});

it("given a program that exits with an error, then the measurement is invalid for that reason", async () => {
  await expect(runWith("throw 'no leader'")).rejects.toThrow(/measurement is invalid.*no leader/s);
});
