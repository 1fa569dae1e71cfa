/** How the boards of a simulated bench differ: in their memory, and for a while in their version. */

import type { BoardId } from "../../device/replica/identity.ts";

/** The differences between boards. Plain data. */
export type Differences = {
  /** The quotas of boards that do not have the common one. Each board reports its quota with its status. */
  readonly quotaBytes: Readonly<Record<BoardId, number>>;
  /** The times in which a member counts as too old for the clients' commands, so that leaders hold them back. */
  readonly outdated: readonly (readonly [fromUs: number, untilUs: number])[];
};
