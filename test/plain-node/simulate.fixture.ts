/** Runs a server in the simulator once. The command would add a probe and a repetition, which double the time. */

import { expect } from "vitest";
import { CleanupProcess } from "../../controller/base/child/cleanup-process.ts";
import { meshBench } from "../../controller/tester/plan/node-bench.ts";
import { scriptedWorkload } from "../../controller/tester/plan/workloads/model-script.ts";
import { executeRun } from "../../controller/tester/run/execute.ts";
import { usualSettings } from "../../controller/tester/run/run.fixture.ts";
import { temporaryFolder } from "../folders.fixture.ts";

/** That of an HTTP server, which gets no requests. */
const workload = scriptedWorkload({ requests: [], finalReads: [], timeoutMs: 1_000, changedOutcomes: [] });

/** Returns what the server has printed before it began to listen. @throws {OutsideWorld} if it asks for real time */
export async function simulateServer(folder: string, file: string, seed: number): Promise<string> {
  const settings = { ...usualSettings, workload, seed, bench: meshBench(1), durationUs: 1_000, requestsPerSecond: 0 };
  const command = { file: process.execPath, args: [file], folder, environment: process.env, isServer: true };
  const lines: string[] = [];
  const cleanup = new CleanupProcess();
  try {
    const { failure, doubts } = await executeRun(
      settings,
      { kind: "command", command, keepsTurns: true },
      {
        cleanup,
        logFolder: temporaryFolder(),
        watcher: { onProgress: () => undefined, isInterrupted: () => false },
        onErrorLine: (_node, line) => lines.push(line),
      },
    );
    expect({ failure, doubts }).toEqual({ failure: null });
  } finally {
    await cleanup.release();
  }
  return lines.join("\n");
}
