/** The figures of a board's process and disk that ZooKeeper's monitoring tools ask for. */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { HostFigures } from "../../gateway/zookeeper/index.ts";
import type { Replica } from "../../replica/replica.ts";

/** What the figures are taken from. */
export type FigureSources = {
  readonly replica: () => Replica | null;
  /** Microseconds on the board's monotonic clock. */
  readonly nowUs: () => number;
  /** The folder of the log and the snapshots. */
  readonly logFolder: string;
};

/** A follower counts as connected if it has replied within this time. */
const silenceUsMax = 2_000_000;

/** Creates the figures. Those that the operating system does not provide are omitted, as by a real server. */
export function createFigures({ replica, nowUs, logFolder }: FigureSources): HostFigures {
  return {
    monitored: () => ({
      uptime: Math.round(1_000 * process.uptime()),
      ...optional("open_file_descriptor_count", () => readdirSync("/dev/fd").length),
      ...optional("max_file_descriptor_count", () =>
        Number(/^Max open files +(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8"))?.[1]),
      ),
      ...leaderFigures(replica(), nowUs()),
    }),
    diskBytes: () =>
      (attempt(() => readdirSync(logFolder)) ?? []).reduce(
        // A compaction may remove a file meanwhile.
        (sum, name) => sum + (attempt(() => statSync(join(logFolder, name)).size) ?? 0),
        0,
      ),
  };
}

function leaderFigures(replica: Replica | null, nowUs: number): Record<string, number> {
  const raft = replica?.raft;
  if (raft?.role !== "leader") return {};
  const { voters } = raft.configuration;
  const connected = raft.followers().filter(({ lastContactAt }) => nowUs - lastContactAt <= silenceUsMax);
  const synced = connected.filter(({ member, sending }) => voters.includes(member) && sending === "replicate");
  // ZooKeeper calls all servers that follow a leader learners.
  return { quorum_size: voters.length, learners: connected.length, synced_followers: synced.length };
}

function optional(name: string, measure: () => number): Record<string, number> {
  const value = attempt(measure);
  return value === null || Number.isNaN(value) ? {} : { [name]: value };
}

function attempt<Result>(read: () => Result): Result | null {
  try {
    return read();
  } catch {
    return null;
  }
}
