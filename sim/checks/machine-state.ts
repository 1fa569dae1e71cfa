/** The state machines of a board as text, to compare boards. */

import type { MachineHost } from "../../device/machine/host.ts";

/** All machines and sessions: equal on all boards that applied the same entries. Empty without machines. */
export function stateOf(machines: MachineHost | null): string {
  const only = machines?.snapshot(Number.POSITIVE_INFINITY).next().value;
  return only?.data ?? "";
}
