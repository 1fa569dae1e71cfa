import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { LogFile } from "./log-file.ts";
import { type ProcessChange, SupervisedProcess } from "./supervised-process.ts";

/** Reports its start, and dies immediately. */
const unlucky = 'process.send({ type: "started" }); process.stderr.write("out of luck\\n", () => process.exit(3));';
const endless = 'process.send({ type: "started" }); setInterval(() => {}, 1_000);';

let folder: string;
let cleanup: CleanupProcess;
beforeEach(() => {
  folder = temporaryFolder();
  cleanup = new CleanupProcess();
});
afterEach(async () => {
  await cleanup.release();
});

test("given a process that always dies, then it is restarted a few times, and its last errors are reported", async () => {
  const changes: ProcessChange[] = [];
  const supervised = supervise(unlucky, changes);
  await supervised.start();
  await vi.waitUntil(() => supervised.state === "failed", { timeout: 40_000, interval: 50 });
  const deaths = changes.filter((change) => change.kind === "died");
  expect(deaths.map(({ willRestart }) => willRestart)).toEqual([true, true, true, true, false]);
  expect(deaths[0]).toMatchObject({ reason: "it ended with status 3", lines: ["out of luck"] });
  await supervised.kill();
  expect(supervised.state).toBe("stopped");
});

test("given a running process, when the cleanup process cleans up, then the process is not restarted", async () => {
  const changes: ProcessChange[] = [];
  const supervised = supervise(endless, changes);
  await supervised.start();
  await cleanup.release();
  const startCount = () => changes.filter(({ kind }) => kind === "started").length;
  await vi.waitUntil(() => supervised.state === "stopped" || startCount() > 1, { timeout: 40_000, interval: 50 });
  await supervised.kill();
  expect(startCount()).toBe(1);
});

function supervise(program: string, changes: ProcessChange[]): SupervisedProcess {
  return new SupervisedProcess({
    command: [process.execPath, "--eval", program],
    channel: {},
    log: new LogFile(join(folder, "program.log")),
    cleanup,
    onChange: (change) => changes.push(change),
  });
}
