/** What a plan is made from, as plain data, and the questions that several parts of a plan ask about it. */

import type { BoardStatus } from "../../../../../device/transport/envelope.ts";
import { boardOf } from "../../../../../device/transport/message-codec.ts";
import type { Bench } from "../../../../../hardware/bench.ts";
import { type BoardStatuses, leaderOf } from "../../../cluster/agreement.ts";
import type { AuthorityId } from "../../../keys/authority-id.ts";
import type { FullSurvey } from "../../members/plan.ts";
import type { Installation, Settings } from "../machines/installation.ts";
import type { Machine } from "../machines/machine.ts";

/** What the folder's keys reach of the cluster, at the addresses in the bench's file. */
export type ObservedCluster = {
  readonly statuses: BoardStatuses;
  /** `null` without a leader. */
  readonly survey: FullSurvey | null;
  /** The boot number of each board's process. Of two with one name, that of the one with a leader. */
  readonly boots: ReadonlyMap<string, number>;
  /** The machine at each board's address, if it accepts the bench's SSH login, and is installed as that board. */
  readonly residents: ReadonlyMap<string, Resident>;
  /** The boards that answer at their addresses, but with other keys than the folder's. */
  readonly otherKeys: readonly string[];
};

/** A machine that is installed as a board. It may also be a named one. */
export type Resident = Installation & { readonly settings: Settings };

/** The named machines, the folder and the cluster. */
export type Observed<M extends Machine = Machine> = {
  readonly machines: readonly M[];
  /**
   * The bench's file. `name` is for messages. `stored` is what the folder has, if anything, and `text` what the plan starts from.
   * `amendments` explain what `text` has taken over from the boards.
   */
  readonly file: {
    readonly name: string;
    readonly stored: string | null;
    readonly text: string;
    readonly amendments: readonly string[];
  };
  readonly bench: Bench;
  /** The version of Adrift that the named machines get. */
  readonly version: string;
  /** The folder's authority, if it can sign. */
  readonly authority: AuthorityId | null;
  /** The clients that have a key in the folder. */
  readonly clients: readonly string[];
  /** The recorded host keys of each board. */
  readonly hostKeys: ReadonlyMap<string, readonly string[]>;
  readonly cluster: ObservedCluster;
};

/** How far the cluster's bootstrap has come. */
export type Bootstrap = {
  readonly hasBegun: boolean;
  readonly founders: readonly string[];
  /** The initial members that have never had a log, and so may get one with a vote. */
  readonly missing: readonly string[];
};

/** A cluster of which no board answers. */
export const silentCluster: ObservedCluster = {
  statuses: new Map(),
  survey: null,
  boots: new Map(),
  residents: new Map(),
  otherKeys: [],
};

/** Whether a board answers the folder's keys, by MQTT or by SSH. */
export function answers({ statuses, residents }: ObservedCluster, board: string): boolean {
  return statuses.has(board) || residents.has(board);
}

/** Whether a board gives no sign of life, not even with other keys. */
export function isSilent(cluster: ObservedCluster, board: string): boolean {
  return !answers(cluster, board) && !cluster.otherKeys.includes(board);
}

/** Whether a machine has one of a board's recorded host keys. A copy of its card has them too. */
export function hasHostKeyOf({ hostKeys }: Machine, board: string, observed: Observed): boolean {
  return observed.hostKeys.get(board)?.some((key) => hostKeys.includes(key)) === true;
}

/** The boards in the latest configuration that a board reports. Without a report, those of the bench. */
export function membersOf({ bench, cluster }: Observed): Readonly<Record<"voters" | "all", readonly string[]>> {
  const status = bestStatus(cluster.statuses);
  const voters = status?.voters.map(boardOf) ?? bench.boards.map(({ name }) => name);
  return { voters, all: [...voters, ...(status?.learners.map(boardOf) ?? [])] };
}

/** The identity under which a board is a member; `null` if it is not one, or no board reports that. */
export function memberIdOf({ statuses }: ObservedCluster, board: string): string | null {
  const { voters = [], learners = [] } = bestStatus(statuses) ?? {};
  return [...voters, ...learners].find((member) => boardOf(member) === board) ?? null;
}

function bestStatus(statuses: BoardStatuses): BoardStatus | undefined {
  const withLog = [...statuses.values()].filter(({ lastIndex }) => lastIndex > 0);
  return leaderOf(statuses) ?? withLog.toSorted((one, other) => other.lastIndex - one.lastIndex)[0];
}
