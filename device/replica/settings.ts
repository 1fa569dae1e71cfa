/** What a host passes to a new replica. */

import type { Machine } from "../machine/machine.ts";
import { sessionRules } from "../machine/sessions.ts";
import { rules } from "../raft/index.ts";
import type { Random } from "../random.ts";
import type { Disk } from "../storage/index.ts";
import type { Clock, Observer, Wire } from "./host.ts";
import type { BoardId } from "./identity.ts";
import { memberRules } from "./members.ts";
import type { ReplicaOptions } from "./options.ts";
import { upkeepRules } from "./upkeep.ts";

/** The rules that a real board follows. A mutant replaces one of them. */
export const correctRules = { rules, sessionRules, memberRules, upkeepRules } as const;

/** Settings of a replica. */
export type ReplicaSettings = typeof correctRules & {
  readonly board: BoardId;
  readonly cluster: string;
  /** The boards with which the cluster was created. They count only while the data directory names no voters. */
  readonly founders: readonly BoardId[];
  /** All boards of the bench, to which this one may send requests to join. */
  readonly boards: readonly BoardId[];
  readonly clock: Clock;
  readonly disk: Disk;
  /** For the file `peers`. Default: `disk`. */
  readonly peersDisk?: Disk;
  readonly wire: Wire;
  /** Must not repeat its numbers after a restart, because they identify requests and late replies. */
  readonly random: Random;
  readonly options: ReplicaOptions;
  /** Creates the empty machines. */
  readonly machines: () => readonly Machine[];
  readonly observer: Observer;
};
