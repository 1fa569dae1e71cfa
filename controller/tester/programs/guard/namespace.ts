/** An empty network namespace for each start. It costs a tenth of the kernel's guard, but shows no address. */

import { execFile } from "node:child_process";
import type { ProgramCommand } from "../command.ts";

const options = ["--map-current-user", "--net", "--"];

/** Whether this system lets its user create one. */
export function hasNamespaces(): Promise<boolean> {
  return new Promise((resolve) => execFile("unshare", [...options, "true"], (error) => resolve(error === null)));
}

/** The program replaces `unshare` in its process. */
export function withoutNetwork(command: ProgramCommand): ProgramCommand {
  return { ...command, file: "unshare", args: [...options, command.file, ...command.args] };
}
