import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { CleanupProcess } from "./cleanup-process.ts";

test("given a process that has started another one, when the cleanup process cleans up, then both end", async () => {
  const cleanup = new CleanupProcess();
  const child = spawn("sh", ["-c", "sleep 600 & echo $!; wait"], {
    detached: true,
    stdio: ["ignore", "pipe", "ignore"],
  });
  cleanup.watch(child.pid ?? Number.NaN);
  const [pid] = await once(child.stdout, "data");
  await cleanup.release();
  await expect.poll(() => commandLine(Number(pid))).toBe("");
});

function commandLine(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8");
  } catch {
    return "";
  }
}
