/** The machines that every snapshot names. Every simulated board has them, even in a world without services. */

import { createKeyValue } from "./key-value.ts";
import type { Machine } from "./machine.ts";
import { Tree } from "./tree/tree.ts";

/** Creates both machines, empty and with the correct rules. */
export function createFirstMachines(): readonly Machine[] {
  return [createKeyValue(), new Tree()];
}
