import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { describe, expect, test } from "vitest";
import { lacks } from "../parts.fixture.ts";
import { descendantsCpuSeconds } from "./cpu-time.ts";

function measure(options: string, ...words: string[]) {
  const command = ["test/services/measure.ts", `--options=${options}`, ...words];
  return spawnSync(process.execPath, command, { encoding: "utf8" });
}

describe.skipIf(lacks("/proc/self/stat"))("the measure of services", () => {
  test("given concurrent payments, then it reports the race as found and the repair as valid", () => {
    const { status, stdout } = measure("--time-limit 2 --rate 100 --concurrency 3", "check-then-act");
    expect(stdout).toMatch(/^check-then-act +invalid +linearizable +1 +\d+\.\d +valid +\d+\.\d$/m);
    expect(stdout).toMatch(/^1 of 1 bugs found, .* 1 of 1 repairs valid, /m);
    expect(status).toBe(0);
  });

  test("given a single client, then it reports the race as missed, and fails", () => {
    const { status, stdout } = measure("--time-limit 1 --rate 20 --concurrency 1", "--bugs", "check-then-act");
    expect(stdout).toMatch(/\n {2}MISSED\n0 of 1 bugs found\.\n$/);
    expect(status).toBe(1);
  });

  test("a process's CPU time counts while it runs, and after it was killed", async () => {
    const before = descendantsCpuSeconds();
    const program = "while (process.cpuUsage().user < 300_000); console.log(); process.stdin.resume();";
    const child = spawn(process.execPath, ["-e", program]);
    await once(child.stdout, "data");
    const running = descendantsCpuSeconds();
    child.kill("SIGKILL");
    await once(child, "close");
    expect(Math.min(running, descendantsCpuSeconds()) - before).toBeGreaterThan(0.25);
  });
});
