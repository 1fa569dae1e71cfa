/** Runs `adrift test` on the Raft of lab 19 or 23, on a real bench. */

import { relative, resolve } from "node:path";
import { printable } from "../../../device/printable.ts";
import { commandText } from "../../base/command-text.ts";
import { adrift } from "../../base/invocation.ts";
import { chooseBench, looksLikeFile } from "../../base/named-files.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";

/** Executes a command line of Adrift. */
export type Execute = (shell: Shell, args: readonly string[]) => Promise<number>;

/** The program runs in the lab folder at `path`, where its run is stored too. */
type BenchRun = {
  readonly program: readonly string[];
  readonly path: string;
  readonly bench: string;
  readonly json: boolean;
};

/** Runs the program on the boards of a bench, and cuts their cables. */
export async function runOnBench(
  shell: Shell,
  execute: Execute,
  { program, path, bench, json }: BenchRun,
): Promise<ExitStatus> {
  const { folder, err } = shell;
  const found = withAbsolutePath(bench, folder);
  const faults = ["--nemesis", "partition", "--nemesis-interval", "5", "--time-limit", "30"];
  const args = ["test", "-w", "lin-kv", "--bench", found, ...faults, ...(json ? ["--json"] : []), "--", ...program];
  err.write(`In ${printable(relative(folder, path))}: ${adrift} ${printable(commandText(args))}\n`);
  const status = await execute({ ...shell, folder: path }, args);
  return Object.values(exitStatus).find((each) => each === status) ?? exitStatus.fault;
}

/** A value of `--bench` that means the same in the lab folder as in the folder where it was typed. */
function withAbsolutePath(given: string, folder: string): string {
  const { kind, bench } = chooseBench(given, folder);
  if (bench === null || !looksLikeFile(bench)) return given;
  return `${kind === "simulated" ? "" : `${kind}:`}${resolve(folder, bench)}`;
}
