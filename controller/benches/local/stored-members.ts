/** Reads the members of a stopped cluster from its boards' logs. */

import { join } from "node:path";
import {
  hasMajority,
  inspectFormatted,
  isOlderCopy,
  readProgress,
  restoreRules,
} from "../../../device/backup/index.ts";
import { finishTask } from "../../../device/board/disk/finish-task.ts";
import { settledIdOf } from "../../../device/founding.ts";
import { type Configuration, simpleConfiguration } from "../../../device/raft/index.ts";
import { boardsOf } from "../../../device/transport/message-codec.ts";
import { viewOf } from "../../cluster/stopped-cards.ts";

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
    .toSorted((one, other) => restoreRules.compareLogs(other, one));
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
      const left = logs.filter(({ name }) => !absent.includes(name));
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
  const card = await finishTask(inspectFormatted(board, { log: viewOf(join(folder, board, "log")), records: null }));
  if (card.kind !== "used" || card.isIncomplete) return null;
  if (card.boot.cluster !== cluster || card.boot.board !== board) return null;
  const configuration = card.configuration ?? simpleConfiguration(founders);
  return { ...card, ...(await finishTask(readProgress(card))), founding: settledIdOf(card.founding), configuration };
}
