/** Programs of the operating system that read and write cards. */

import { spawn } from "node:child_process";
import { buffer } from "node:stream/consumers";
import { installCommands } from "../../../base/packages.ts";
import { UserError } from "../../../base/shell.ts";

/** A program that ran and failed. The message is what it wrote to standard error. */
export class ToolError extends Error {
  override readonly name = "ToolError";
}

/** Runs a program to its end and returns its output. @throws {ToolError} @throws {UserError} if it is not installed */
export async function runTool(command: readonly string[]): Promise<string> {
  return (await buffer(streamTool(command))).toString("utf8");
}

/** As `runTool`, but yields the output as it arrives. Ends the program if the caller stops reading. */
export async function* streamTool([program = "", ...args]: readonly string[]): AsyncIterable<Uint8Array> {
  const child = spawn(program, args, {
    // Ctrl-C must reach only this process, which then leaves the card in a defined state.
    detached: true,
    stdio: ["ignore", "pipe", "pipe"],
    // mtools refuses partitions whose geometry is unusual, which images of cards have.
    env: { ...process.env, LC_ALL: "C", MTOOLS_SKIP_CHECK: "1" },
  });
  let complaint = "";
  child.stderr.on("data", (text) => (complaint += String(text)));
  const ended = new Promise<void>((resolve, reject) => {
    child.once("error", () => reject(missing(program)));
    child.once("close", (status) => {
      if (status === 0) resolve();
      else reject(new ToolError(`${program}: ${complaint.trim() || `status ${status}`}`));
    });
  });
  ended.catch(() => undefined);
  try {
    yield* child.stdout as AsyncIterable<Uint8Array>;
    await ended;
  } finally {
    child.kill();
  }
}

function missing(program: string): UserError {
  const name = program === "xz" ? "xz-utils" : program.startsWith("m") ? "mtools" : null;
  if (name === null) return new UserError(`The program ${program} is missing on this machine. Install it.`);
  return new UserError(
    `Cards are written with ${name}, which is not installed. Install it with ${installCommands(name)}.`,
  );
}
