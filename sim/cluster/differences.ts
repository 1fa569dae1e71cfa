/** How the boards of a simulated bench differ: in their memory. */

import type { BoardId } from "../../device/replica/identity.ts";

/** The differences between boards. Plain data. */
export type Differences = {
  /** The quotas of boards that do not have the common one. Each board reports its quota with its status. */
  readonly quotaBytes: Readonly<Record<BoardId, number>>;
};
