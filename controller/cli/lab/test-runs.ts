/** Runs `adrift test` on the Raft of lab 19 or 23: to draw a failure, or on a real bench. */

import { join, relative, resolve } from "node:path";
import { printable } from "../../../device/printable.ts";
import { commandText } from "../../base/command-text.ts";
import { adrift } from "../../base/invocation.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import type { LabFailure } from "../../labs/grade.ts";
import type { Lab } from "../../labs/lab.ts";
import type { Workspace } from "../../labs/workspace.ts";
import { findRunFolder } from "../../runs/stored-run.ts";
import type { StageCase } from "../../workload/stages/schedule.ts";

/** Executes a command line of Adrift. */
export type Execute = (shell: Shell, args: readonly string[]) => Promise<number>;

/** Tests in the learner's folder, where their runs are stored too. */
export class TestRuns {
  readonly #shell: Shell;
  readonly #execute: Execute;
  readonly #program: readonly string[];
  readonly #folder: string;

  constructor(shell: Shell, execute: Execute, { file }: Lab, { path, command }: Workspace) {
    this.#shell = shell;
    this.#execute = execute;
    this.#program = command ?? [file];
    this.#folder = path;
  }

  /** Repeats the run of a failure, and returns the path of its report; `null` if no run was stored. */
  async draw({ again }: LabFailure): Promise<string | null> {
    const { stage, seed, nodeCount, schedule } = again as StageCase;
    const options = ["--stage", stage, "--seed", `${seed}`, "--node-count", `${nodeCount}`, "--schedule", schedule];
    const out = { ...this.#shell.out, write: () => undefined };
    await this.#execute({ ...this.#shell, out, folder: this.#folder }, this.#argsWith(options));
    try {
      return join(findRunFolder("latest", this.#folder), "report.html");
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      return null;
    }
  }

  /** Runs the program on the boards of a bench, and cuts their cables. */
  async runOn(bench: string, json: boolean): Promise<ExitStatus> {
    const { folder, err } = this.#shell;
    const found = bench.replace(/[^:]+\.ya?ml$/i, (file) => resolve(folder, file));
    const faults = ["--nemesis", "partition", "--nemesis-interval", "5", "--time-limit", "30"];
    const args = this.#argsWith(["--bench", found, ...faults, ...(json ? ["--json"] : [])]);
    err.write(`In ${printable(relative(folder, this.#folder))}: ${adrift} ${printable(commandText(args))}\n`);
    const status = await this.#execute({ ...this.#shell, folder: this.#folder }, args);
    return Object.values(exitStatus).find((each) => each === status) ?? exitStatus.fault;
  }

  #argsWith(options: readonly string[]): readonly string[] {
    return ["test", "-w", "lin-kv", ...options, "--", ...this.#program];
  }
}
