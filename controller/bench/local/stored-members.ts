/** Reads the members of a stopped cluster from its boards' logs. */

import { join } from "node:path";
import {
  backupOfDirectories,
  hasMajority,
  inspectFormatted,
  isOlderCopy,
  readProgress,
  restoreRules,
} from "../../../device/backup/index.ts";
import { finishTask } from "../../../device/board/disk/finish-task.ts";
import { settledIdOf } from "../../../device/cluster-identity.ts";
import { createMachineHost } from "../../../device/machine/host.ts";
import { createMachines } from "../../../device/machine/machines.ts";
import { type Configuration, simpleConfiguration } from "../../../device/raft/index.ts";
import { canGo, metadataIn, type Removal } from "../../../device/removal/index.ts";
import { boardOf, boardsOf } from "../../../device/transport/message-codec.ts";
import { viewOf } from "../cluster/stopped-directories.ts";

/** The members according to the most recent log. All lists have the names of boards. */
export type StoredMembers = {
  readonly members: readonly string[];
  /** The boards that an operator has removed. */
  readonly removed: readonly string[];
  /** What the other boards' folders have without these. Damaged logs, older copies and other clusters have no vote. */
  without(boards: readonly string[]): Promise<Pick<Removal, "hasMajority" | "onlyCopies">>;
};

type Cluster = { readonly cluster: string; readonly founders: readonly string[] };
type StoredLog = NonNullable<Awaited<ReturnType<typeof readLog>>>;

/** @param boards the subfolders that have a log */
export async function readMembers(folder: string, known: Cluster, boards: readonly string[]): Promise<StoredMembers> {
  const intact = (await Promise.all(boards.map((board) => readLog(folder, known, board))))
    .filter((log) => log !== null)
    .toSorted((one, other) => restoreRules.compareLogs(other, one));
  const logs = ofCommonestCluster(intact);
  const latest = logs[0]?.configuration ?? simpleConfiguration(known.founders);
  const agreeing = logs.filter(({ configuration }) => `${boardsOf(configuration)}` === `${boardsOf(latest)}`);
  // The next leader may undo a change that no majority has stored.
  const possible = [latest, ...(isMajority(agreeing, latest) ? [] : logs.map((log) => log.configuration))];
  const members = [...new Set(possible.flatMap(boardsOf))];
  return {
    members,
    removed: latest.pinned.filter((board) => !members.includes(board)),
    async without(absent) {
      const left = logs.filter(({ name }) => !absent.includes(name));
      const voting = left.filter((log) => !isOlderCopy(log, left));
      const machines = createMachineHost({ machines: createMachines, isComplete: true });
      if (voting[0] !== undefined) await finishTask(backupOfDirectories(voting[0].directory, [], machines));
      const removals = possible
        .flatMap(({ voters, votersOutgoing }) => (votersOutgoing.length === 0 ? [voters] : [voters, votersOutgoing]))
        .map((voters) => {
          const up = voting.filter(({ member }) => voters.includes(member)).map(({ name }) => name);
          return canGo({ voters: voters.map(boardOf), up, topics: metadataIn(machines) }, absent);
        });
      return { hasMajority: removals.every((each) => each.hasMajority), onlyCopies: removals[0]?.onlyCopies ?? [] };
    },
  };
}

function isMajority(logs: readonly StoredLog[], configuration: Configuration): boolean {
  const members = logs.map(({ member }) => member);
  return hasMajority(configuration, members);
}

/** A log without a settled identity may belong to any cluster. */
function ofCommonestCluster(logs: readonly StoredLog[]): readonly StoredLog[] {
  const groups = logs.map((log) => logs.filter(({ founding }) => founding === null || founding === log.founding));
  return groups.toSorted((one, other) => other.length - one.length)[0] ?? [];
}

/** Returns `null` for a log that its board cannot use. The board reports why when it starts. */
async function readLog(folder: string, { cluster, founders }: Cluster, board: string) {
  const directory = await finishTask(
    inspectFormatted(board, { log: viewOf(join(folder, board, "log")), records: null }),
  );
  if (directory.kind !== "used" || directory.isIncomplete) return null;
  if (directory.boot.cluster !== cluster || directory.boot.board !== board) return null;
  const configuration = directory.configuration ?? simpleConfiguration(founders);
  return {
    ...directory,
    directory,
    ...(await finishTask(readProgress(directory))),
    founding: settledIdOf(directory.founding),
    configuration,
  };
}
