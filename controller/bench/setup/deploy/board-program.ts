/** The program on one board, its Node and its settings, replaced over SSH with the functions of `hardware/image/deploy.sh`. */

import { readFileSync } from "node:fs";
import { BenchFailure } from "../../../base/bench.ts";
import type { CommandHost, CommandInput, CommandResult } from "../../cutters/cutter-context.ts";
import { abortedAfter } from "../../cutters/deadline.ts";
import { asRoot } from "../../cutters/hosts/as-root.ts";
import type { NodeArchive } from "../node/node-archive.ts";
import { readNodeScript } from "../node/node-script.ts";
import { type BoardState, parseBoardState } from "./board-state.ts";
import type { Program, ProgramFile } from "./program.ts";
import { whyNotOpen } from "./releases.ts";
import { changedKeys, dataFolderIn, whyNotChange } from "./settings.ts";
import { storageProblemOf } from "./storage-problem.ts";

const commandMsMax = 30_000;
const copyMsMax = 120_000;
/** For Node's archive, and for apt. */
const installMsMax = 600_000;

const settings = '"$root"/etc/adrift/board';
const stop = "systemctl stop adrift.service";
const start = "sync; systemctl start --no-block adrift.service";

/** Its methods throw a `BenchFailure` if a command fails, or the board cannot be reached. */
export class BoardProgram {
  readonly #host: CommandHost;
  readonly #edit: (text: string) => string;
  /** Whether the last `copy` included a configuration. */
  #changesSettings = false;
  /** Whether the last `copy` included a program. */
  #changesProgram = true;

  /** @param edit returns the text that the board's `board.yaml` should have, given the present one */
  constructor(host: CommandHost, edit: (text: string) => string) {
    this.#host = host;
    this.#edit = edit;
  }

  async state(): Promise<BoardState> {
    return parseBoardState(await this.#run("describe_board"));
  }

  /** The SHA-256 of the program that the board starts. Without its `lua.mjs` or its Node, as after a power cut in an update, another hash. */
  async sha256(): Promise<string> {
    return (await this.#run(`{ cat board.mjs; is_complete || echo incomplete; } | sha256sum`)).slice(0, 64);
  }

  /** The keys of the board's configuration that differ from the bench's settings. */
  async otherSettings(): Promise<readonly string[]> {
    return (await this.#nextConfiguration())?.keys ?? [];
  }

  /** Why the program with this text would refuse the board's data, or lose some; `null` if it would not. */
  async whyNotChangeTo(text: string): Promise<string | null> {
    return (await storageProblemOf((script) => this.#run(script))) ?? whyNotOpen(text, await this.#label());
  }

  /** Downloads the library that Node needs, without installing it. */
  async downloadLibrary(): Promise<void> {
    const { status, out, err } = await this.#attempt(
      "download_library >&2 || { node_problem; exit 1; }",
      "",
      installMsMax,
    );
    if (status === 0) return;
    throw new BenchFailure(`${this.#host.name}: apt has failed (${err.trim().split("\n").at(-1)}). ${out.trim()}`);
  }

  /** Copies a program and a Node, if any, and the bench's settings to the board, and keeps the present ones for `restore`. */
  async copy(program: Program | null, node: NodeArchive | null = null): Promise<void> {
    const obstacle = program && (await this.whyNotChangeTo(program.text));
    if (obstacle !== null) throw new BenchFailure(obstacle);
    const configuration = await this.#nextConfiguration();
    this.#changesSettings = configuration !== null;
    if (configuration !== null) {
      // The copies keep the file's group, by which the board may read it.
      const copies = `cp -p ${settings}.yaml ${settings}.previous.yaml; cp -p ${settings}.yaml ${settings}.next.yaml`;
      await this.#run(`${copies}; cat >${settings}.next.yaml; sync`, configuration.text, copyMsMax);
    }
    this.#changesProgram = program !== null;
    if (program === null) return;
    if (node === null) await this.#run("discard_node");
    else await this.#run(`${node.packing === "xz" ? "xz" : "gzip"} -dc | stage_node`, node.content, installMsMax);
    await this.#upload("board.next.mjs", program);
    if (program.lua !== null) await this.#upload("lua.next.mjs", program.lua);
    const noLua = program.lua === null ? "rm -f lua.next.mjs; " : "";
    await this.#run(`${noLua}finish_staging`, "", copyMsMax);
  }

  /** Stops the board until `change` or `restore`, even if it reboots. Requires a `copy` with a program. */
  async hold(): Promise<void> {
    await this.#run("hold_board");
  }

  /** Restarts the board with what was copied. */
  async change(): Promise<void> {
    await this.#run(`${stop}; ${this.#activate}; ${start}`);
  }

  /** Restarts the board with what it had before. Keeps the new program, and then fails, if that has raised the label of the data. */
  async restore(): Promise<void> {
    const previous = this.#changesProgram ? await this.#run("cat board.previous.mjs", "", copyMsMax) : null;
    const obstacle = previous === null ? null : whyNotOpen(previous, await this.#label());
    const ports = this.#changesSettings ? `; cp -p ${settings}.previous.yaml ${settings}.next.yaml` : "";
    const programs = this.#changesProgram ? `copy_programs "${obstacle === null ? ".previous" : ""}" .next` : "true";
    await this.#run(`${stop}; ${programs}${ports}; ${this.#activate}; ${start}`);
    if (obstacle !== null) throw new BenchFailure(`It keeps the new program. ${obstacle}`);
  }

  async #upload(file: string, { text, sha256 }: ProgramFile): Promise<void> {
    await this.#run(`cat >${file}; echo "${sha256}  ${file}" | sha256sum --check --status`, text, copyMsMax);
  }

  /** The label of the board's data folder; 1 if it has none yet. */
  async #label(): Promise<number> {
    const boot = `${dataFolderIn(await this.#run(`cat ${settings}.yaml`))}/log/boot`;
    // The path is the script's input, so that no shell interprets it.
    const firstLine = await this.#run('boot=$(cat); [ ! -e "$boot" ] || head -n 1 "$boot"', boot);
    return Number(/ (\d+)$/m.exec(firstLine)?.[1] ?? 1);
  }

  get #activate(): string {
    const programs = this.#changesProgram ? "activate_programs" : "true";
    return `${programs}${this.#changesSettings ? `; mv ${settings}.next.yaml ${settings}.yaml` : ""}`;
  }

  /** The board's configuration with the bench's settings; `null` if it has them already. */
  async #nextConfiguration(): Promise<{ readonly text: string; readonly keys: readonly string[] } | null> {
    const text = await this.#run(`cat ${settings}.yaml`);
    const next = this.#edit(text);
    if (next === text) return null;
    const obstacle = whyNotChange(text, next);
    if (obstacle !== null) throw new BenchFailure(`${this.#host.name}: ${obstacle}`);
    return { text: next, keys: changedKeys(text, next) };
  }

  async #run(script: string, input: CommandInput = "", withinMs = commandMsMax): Promise<string> {
    const { status, out, err } = await this.#attempt(script, input, withinMs);
    if (status === 0) return out;
    const reason = err.trim() || `status ${status}`;
    const advice = reason.startsWith("sudo:") ? " Let this user use sudo without a password." : "";
    throw new BenchFailure(`${this.#host.name}: the board's program cannot be changed (${reason}).${advice}`);
  }

  #attempt(script: string, input: CommandInput, withinMs: number): Promise<CommandResult> {
    const steps = readFileSync(new URL("../../../../hardware/image/deploy.sh", import.meta.url), "utf8");
    // Tests set `ADRIFT_ROOT`.
    const lines = [`root=\${ADRIFT_ROOT:-}`, 'cd "$root/opt/adrift"', "umask 022", readNodeScript(), steps, script];
    return this.#host.run(asRoot(["sh", "-euc", lines.join("\n")]), input, abortedAfter(withinMs));
  }
}
