/** The figures of a board's process and disk that the monitoring tools of other systems ask for. */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { BoardFigures } from "../../gateway/gateway.ts";
import type { Replica } from "../../replica/replica.ts";

/** A follower counts as connected if it has replied within this time. */
const silenceUsMax = 2_000_000;

/** Measures this process, and the folder of its log and snapshots. `nowUs` is on the board's monotonic clock. */
export function measureBoard(replica: Replica, nowUs: number, logFolder: string): BoardFigures {
  return {
    uptimeMs: Math.round(1_000 * process.uptime()),
    openFiles: attempt(() => readdirSync("/dev/fd").length),
    openFilesMax: openFilesLimit(),
    diskBytes: (attempt(() => readdirSync(logFolder)) ?? []).reduce(
      // A compaction may remove a file meanwhile.
      (sum, name) => sum + (attempt(() => statSync(join(logFolder, name)).size) ?? 0),
      0,
    ),
    members: countMembers(replica, nowUs),
  };
}

/** How many files this process may have open; `null` if the operating system does not provide it. */
export function openFilesLimit(): number | null {
  const limit = /^Max open files +(\d+)/m.exec(attempt(() => readFileSync("/proc/self/limits", "utf8")) ?? "");
  return limit === null ? null : Number(limit[1]);
}

function countMembers({ raft }: Replica, nowUs: number): BoardFigures["members"] {
  if (raft?.role !== "leader") return null;
  const { voters } = raft.configuration;
  const connected = raft.followers().filter(({ lastContactAt }) => nowUs - lastContactAt <= silenceUsMax);
  const synced = connected.filter(({ member, sending }) => voters.includes(member) && sending === "replicate");
  return { voters: voters.length, connected: connected.length, synced: synced.length };
}

function attempt<Result>(read: () => Result): Result | null {
  try {
    return read();
  } catch {
    return null;
  }
}
