/** Runs commands in this process, in a temporary folder, and captures their output. */

import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { createCommandLine } from "../cli/command-line.ts";
import { commandText } from "./command-text.ts";
import type { Shell, Stream } from "./shell.ts";
import { createOutputFilter } from "./terminal.ts";

export type TestShell = {
  readonly folder: string;
  /** Runs a command and waits until it ends. */
  adrift(args: readonly string[], around?: Surroundings): Promise<Ended>;
  /** Removes the temporary folder. */
  remove(): void;
};

export type Surroundings = {
  readonly input?: string;
  readonly isTerminal?: boolean;
  readonly columns?: number;
  /** Simulates Ctrl-C as soon as the command installs its handler. */
  readonly interrupted?: boolean;
  /** Makes writes to standard output fail, to simulate an internal error. */
  readonly outBreaks?: boolean;
};

export type Ended = { readonly status: number; readonly out: string; readonly err: string };

export function createTestShell(): TestShell {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "adrift-cli-")));
  return {
    folder,
    adrift(args, around = {}) {
      const place = { folder, commandLine: commandText(["adrift", ...args]) };
      const filter = createOutputFilter([folder, ...args]);
      return runInShell((shell) => createCommandLine(shell).execute(args), place, around, filter);
    },
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}

/** Calls a command's function, for options that the command line does not offer. */
export async function runInShell(
  command: (shell: Shell) => Promise<number>,
  place: Pick<Shell, "folder" | "commandLine">,
  around: Surroundings = {},
  filter = (text: string) => text,
): Promise<Ended> {
  const out = createTestStream(around, filter);
  const err = createTestStream(around, filter);
  const status = await command({
    ...place,
    out: around.outBreaks === true ? { ...out, write: breakDown } : out,
    err,
    input: Readable.from([Buffer.from(around.input ?? "")]),
    noteInterruption: () => ({ isRequested: around.interrupted ?? false }),
  });
  return { status, out: out.text(), err: err.text() };
}

function breakDown(): never {
  throw new Error("simulated internal error");
}

function createTestStream(
  { isTerminal = false, columns = 100 }: Surroundings,
  filter: (text: string) => string,
): Stream & { text(): string } {
  let written = "";
  return {
    write(text) {
      written += filter(text);
    },
    isTerminal,
    isColoured: isTerminal,
    isClosed: false,
    columns,
    text: () => written,
  };
}
