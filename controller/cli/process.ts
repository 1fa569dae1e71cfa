/** The process of a command: connects it with the terminal, and exits with its status. */

import { printable } from "../../device/printable.ts";
import { commandText } from "../base/command-text.ts";
import { onEndSignals } from "../base/interruption.ts";
import { exitStatus, type Interruption, type Shell, type Stream } from "../base/shell.ts";
import { createOutputFilter } from "../base/terminal.ts";
import { createCommandLine } from "./command-line.ts";
import { explain } from "./program.ts";

/** Runs the command that this process's arguments name. */
export async function runProcess(): Promise<void> {
  // Node closes all sockets before it exits by itself, and can wait indefinitely for one that was reset.
  process.once("beforeExit", () => process.exit());
  const args = process.argv.slice(2);
  const filter = createOutputFilter([process.cwd(), ...args]);
  const shell: Shell = {
    out: streamOf(process.stdout, filter),
    err: streamOf(process.stderr, filter),
    input: process.stdin,
    folder: process.cwd(),
    commandLine: commandText(["adrift", ...args]),
    noteInterruption,
  };
  // Node would print the error unfiltered, and exit with the status that means "invalid".
  process.on("uncaughtException", (error) => process.exit(explain(error, shell)));
  process.exitCode = await createCommandLine(shell).execute(args);
}

function streamOf(stream: NodeJS.WriteStream, filter: (text: string) => string): Stream {
  // If the reader closes the pipe (`adrift demo | head`), the run continues and is stored. Any other error, such as a full
  // disk, means that output is lost.
  stream.once("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") reportLostOutput(error);
  });
  // Later errors are ignored: the first was reported.
  stream.on("error", () => {});
  const isTerminal = stream.isTTY === true;
  const { NO_COLOR: noColour = "", TERM: terminal } = process.env;
  return {
    write: (text) => void (stream.writable && stream.write(filter(text))),
    isTerminal,
    isColoured: isTerminal && noColour === "" && terminal !== "dumb",
    get columns() {
      return stream.columns ?? 100;
    },
    get isClosed() {
      return !stream.writable;
    },
  };
}

function reportLostOutput(error: Error): void {
  process.once("exit", (status) => {
    if (status === exitStatus.done) process.exitCode = exitStatus.failed;
  });
  process.stderr.write(`The output could not be written and is incomplete: ${printable(error.message)}.\n`);
}

/** Shared by all parts of a command, so that Ctrl-C ends each of them. */
let noted: Interruption | null = null;

function noteInterruption(): Interruption {
  if (noted !== null) return noted;
  const interruption = { isRequested: false };
  onEndSignals((signal) => {
    // Only Ctrl-C insists. `timeout` sends its signal twice, to the process and to its group, and a closing terminal may too.
    if (interruption.isRequested && signal === "SIGINT") process.exit(exitStatus.unknown);
    interruption.isRequested = true;
  });
  noted = interruption;
  return interruption;
}
