/** Turns a lab's steps into instructions for learners. */

import type { Lab } from "../lab.ts";
import type { Instruction } from "./instruction.ts";
import { type Listing, listChanges } from "./listing.ts";
import { readSteps } from "./read-steps.ts";

/** @throws {RangeError} if a step lacks its check or its text */
export function readInstructions(lab: Lab): readonly Instruction[] {
  return readSteps(lab).map(({ instruction, fields, previous, program }) => {
    const check = lab.checks.find((each) => each.check === fields.get("check"));
    const text = fields.get("do");
    if (check === undefined || text === undefined) {
      throw new RangeError(`${lab.name}/steps.patch: "${instruction}" needs "# check: CHECK" and "# do: TEXT".`);
    }
    const shown = fields.get("shows");
    return {
      check: check.check,
      tick: fields.get("tick"),
      title: fields.get("title") ?? check.name,
      text,
      lookFor: fields.get("look"),
      lookIf: fields.get("look if"),
      hint: fields.get("hint"),
      code: shown === undefined ? listChanges(linesOf(previous), linesOf(program)) : listFunction(program, shown),
    };
  });
}

function listFunction(program: string, name: string): Listing {
  const [code, indent = ""] = new RegExp(`^( *)function ${name}\\(.*?^\\1}$`, "ms").exec(program) ?? [];
  if (code === undefined) throw new RangeError(`"# shows: ${name}" names no function of its step's program.`);
  return linesOf(code).map((line) => ` ${line.slice(indent.length)}`);
}

function linesOf(code: string): readonly string[] {
  return code.trimEnd().split(/\r?\n/);
}
