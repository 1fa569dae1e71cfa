/** Reads the members of a stopped cluster from its boards' logs. */

import { join } from "node:path";
import { hasMajority } from "../../../device/backup/index.ts";
import { DataFolderError } from "../../../device/board/disk/data-folder-error.ts";
import { openFileDisk } from "../../../device/board/disk/file-disk.ts";
import { settledIdOf } from "../../../device/founding.ts";
import { type Configuration, simpleConfiguration } from "../../../device/raft/index.ts";
import { type RecoveryResult, recover } from "../../../device/storage/recovery.ts";
import { boardsOf } from "../../../device/transport/message-codec.ts";
import { isOlderCopy, readProgress } from "../../cluster/card-progress.ts";

/** The members according to the most recent log. All lists have the names of boards. */
export type StoredMembers = {
  readonly members: readonly string[];
  /** The boards that an operator has removed. */
  readonly removed: readonly string[];
  /** Whether the other boards' logs are a majority. Damaged logs, older copies and other foundings have no vote. */
  hasMajorityWithout(boards: readonly string[]): boolean;
};

type Cluster = { readonly cluster: string; readonly founders: readonly string[] };
type StoredLog = NonNullable<Awaited<ReturnType<typeof readLog>>>;

/** @param boards the subfolders that have a log */
export async function readMembers(folder: string, known: Cluster, boards: readonly string[]): Promise<StoredMembers> {
  const intact = (await Promise.all(boards.map((board) => readLog(folder, known, board))))
    .filter((log) => log !== null)
    .toSorted((one, other) => other.lastTerm - one.lastTerm || other.lastIndex - one.lastIndex);
  const logs = ofCommonestFounding(intact);
  const latest = logs[0]?.configuration ?? simpleConfiguration(known.founders);
  const agreeing = logs.filter(({ configuration }) => `${boardsOf(configuration)}` === `${boardsOf(latest)}`);
  // The next leader may undo a change that no majority has stored.
  const possible = [latest, ...(isMajority(agreeing, latest) ? [] : logs.map((log) => log.configuration))];
  const members = [...new Set(possible.flatMap(boardsOf))];
  return {
    members,
    removed: latest.pinned.filter((board) => !members.includes(board)),
    hasMajorityWithout(absent) {
      const left = logs.filter(({ board }) => !absent.includes(board));
      const voting = left.filter((log) => !isOlderCopy(log, left));
      return possible.every((configuration) => isMajority(voting, configuration));
    },
  };
}

function isMajority(logs: readonly StoredLog[], configuration: Configuration): boolean {
  const members = logs.map(({ member }) => member);
  return hasMajority(configuration, members);
}

/** A log without a settled identity may belong to any founding. */
function ofCommonestFounding(logs: readonly StoredLog[]): readonly StoredLog[] {
  const groups = logs.map((log) => logs.filter(({ founding }) => founding === null || founding === log.founding));
  return groups.toSorted((one, other) => other.length - one.length)[0] ?? [];
}

/** Returns `null` for a log that its board cannot use. The board reports why when it starts. */
async function readLog(folder: string, { cluster, founders }: Cluster, board: string) {
  const disk = await openFileDisk(join(folder, board, "log")).catch((error: unknown) => {
    if (error instanceof DataFolderError) return null;
    throw error;
  });
  if (disk === null) return null;
  const read = await new Promise<RecoveryResult>((done) => recover(disk, { cluster, board }, () => undefined, done));
  if (read.kind !== "valid") return await disk.close().then(() => null);
  const { entries, founding, lastTerm, lastIndex } = read.log.replay;
  const progress = await readProgress(disk, { boot: read.boot, founding, progress: read.log.progress });
  await disk.close();
  const stored = entries.findLast((entry) => entry.kind === "configuration") ?? read.snapshot?.snapshot;
  return {
    board,
    ...progress,
    founding: settledIdOf(founding),
    lastTerm,
    lastIndex,
    configuration: stored?.configuration ?? simpleConfiguration(read.boot.founders ?? founders),
  };
}
