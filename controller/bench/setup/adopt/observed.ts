/** What a plan is made from, as plain data, and the questions that several parts of a plan ask about it. */

import type { BoardStatus } from "../../../../device/transport/envelope.ts";
import { boardOf } from "../../../../device/transport/message-codec.ts";
import type { Bench } from "../../../../hardware/bench.ts";
import { type BoardStatuses, leaderOf } from "../../cluster/agreement.ts";
import type { AuthorityId } from "../../keys/authority-id.ts";
import type { FullSurvey } from "../members/plan.ts";
import type { Machine, Settings } from "./machine.ts";

/** What the folder's keys reach of the cluster, at the addresses in the bench's file. */
export type ObservedCluster = {
  readonly statuses: BoardStatuses;
  /** `null` without a leader. */
  readonly survey: FullSurvey | null;
  readonly formatOf: (board: string) => number | undefined;
  /** The `board.yaml` of each board that accepts the bench's SSH login, unless a named machine has its data. */
  readonly settings: ReadonlyMap<string, Settings>;
};

/** The named machines, the folder and the cluster. */
export type Observed<M extends Machine = Machine> = {
  readonly machines: readonly M[];
  /** The bench's file, or the text for a missing one. `name` is for messages. */
  readonly file: { readonly name: string; readonly text: string; readonly isMissing: boolean };
  readonly bench: Bench;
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
  formatOf: () => undefined,
  settings: new Map(),
};

/** Whether a board runs, by MQTT or by SSH. */
export function answers({ statuses, settings }: ObservedCluster, board: string): boolean {
  return statuses.has(board) || settings.has(board);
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
