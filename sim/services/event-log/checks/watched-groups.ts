/** The machine `groups` of a simulated board. */

import type { Json } from "../../../../device/json.ts";
import {
  type GroupsCommand,
  GroupsMachine,
  type Position,
  type Step,
} from "../../../../device/machine/groups/index.ts";
import type { ApplyContext, MachineResult } from "../../../../device/machine/machine.ts";

/** Keeps the steps that it has accepted last. */
export class WatchedGroups extends GroupsMachine {
  accepted: { readonly index: number; readonly steps: readonly Step[] } | null = null;

  override apply(json: Json, context: ApplyContext): MachineResult {
    const result = super.apply(json, context);
    // The machine has checked the command, and made the result.
    const command = json as GroupsCommand;
    if (result.ok && command.op === "write") {
      const { results } = result.value as Position;
      this.accepted = { index: context.index, steps: command.steps.filter((_, place) => results[place] === "ok") };
    }
    return result;
  }
}
