/** The CPU time of a tree of processes, from Linux's `/proc`. */

import { readdirSync, readFileSync } from "node:fs";

/** `USER_HZ`, the unit of the times in `/proc`. */
const ticksPerSecond = 100;

type Usage = {
  readonly pid: number;
  readonly parent: number;
  readonly ownTicks: number;
  /** Of its children that have ended, also by a signal, and of theirs. */
  readonly endedTicks: number;
};

/** The user and system time of all descendants of this process so far, whether they still run or have ended. */
export function descendantsCpuSeconds(): number {
  const all = readdirSync("/proc").flatMap((name) => (/^\d+$/.test(name) ? usageOf(Number(name)) : []));
  const ticksBelow = ({ pid, endedTicks }: Usage): number =>
    all
      .filter(({ parent }) => parent === pid)
      .reduce((sum, child) => sum + child.ownTicks + ticksBelow(child), endedTicks);
  const self = all.find(({ pid }) => pid === process.pid);
  if (self === undefined) throw new Error("/proc does not list this process.");
  return ticksBelow(self) / ticksPerSecond;
}

/** Empty if the process has ended meanwhile. */
function usageOf(pid: number): readonly Usage[] {
  let stat: string;
  try {
    stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  } catch {
    return [];
  }
  // The numbers are those of proc(5). The second field, the command's name, may contain spaces.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const field = (number: number): number => Number(fields[number - 3]);
  return [{ pid, parent: field(4), ownTicks: field(14) + field(15), endedTicks: field(16) + field(17) }];
}
