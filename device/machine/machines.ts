/** The list of all state machines. It must be the same on every board. */

import { CacheMachine } from "./cache/index.ts";
import { createFirstMachines } from "./first-machines.ts";
import { GroupsMachine } from "./groups/index.ts";
import type { Machine } from "./machine.ts";
import { TopicsMachine } from "./topics/index.ts";

/** Creates the empty machines of a board. In the simulator, a further machine comes from `ServicePart.createMachine`. */
export function createMachines(): readonly Machine[] {
  return [...createFirstMachines(), new CacheMachine(), new TopicsMachine(), new GroupsMachine()];
}
