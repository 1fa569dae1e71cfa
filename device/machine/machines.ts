/** The list of all state machines. It must be the same on every board. */

import { CacheMachine } from "./cache/index.ts";
import { createFirstMachines } from "./first-machines.ts";
import type { Machine } from "./machine.ts";

/** Creates the empty machines of a board. In the simulator, a further machine comes from `ServicePart.createMachine`. */
export function createMachines(): readonly Machine[] {
  return [...createFirstMachines(), new CacheMachine()];
}
