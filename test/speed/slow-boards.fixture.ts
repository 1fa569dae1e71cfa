/** Makes boards on this machine about as slow as a Raspberry Pi. Needs Linux, root and `chrt`. */

import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { orElse } from "../../controller/base/file-system.ts";
import { familyOf } from "../../controller/tester/programs/process/meter.ts";

const periodNs = 4_000_000;
/**
 * An eighth of a core, which SCHED_DEADLINE both limits and guarantees. Only the main thread gets it: on a Pi, the others have
 * cores of their own. The kernel enforces the average, so a burst of a few milliseconds still runs at full speed.
 */
const policy = ["--deadline", "--reset-on-fork", `--sched-runtime=${periodNs / 8}`, `--sched-period=${periodNs}`];

/**
 * Slows each board that descends from this process, until `work` ends. Returns how many it has slowed.
 *
 * @throws if a board could not be slowed
 */
export async function withSlowBoards(work: () => Promise<unknown>): Promise<number> {
  const seen = new Set<number>();
  const refusals = new Set<string>();
  const watch = setInterval(() => {
    for (const pid of familyOf(process.pid).filter((each) => !seen.has(each) && isBoard(each))) {
      seen.add(pid);
      const { status, stderr, error } = spawnSync("chrt", [...policy, "--pid", "0", `${pid}`], { encoding: "utf8" });
      // A fault may have killed the board meanwhile.
      if (status !== 0 && isBoard(pid)) refusals.add(error?.message ?? stderr.trim());
    }
  }, 200);
  await work().finally(() => clearInterval(watch));
  if (refusals.size > 0) throw new Error(`Some boards ran at full speed:\n${[...refusals].join("\n")}`);
  return seen.size;
}

function isBoard(pid: number): boolean {
  return orElse(() => readFileSync(`/proc/${pid}/cmdline`, "utf8"), "").includes("/board.mjs\0");
}
