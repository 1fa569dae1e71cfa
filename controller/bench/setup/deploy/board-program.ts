/** The program on one board and its settings, replaced over SSH. */

import { BenchFailure } from "../../../base/bench.ts";
import type { CommandHost } from "../../cutters/cutter-context.ts";
import { abortedAfter } from "../../cutters/deadline.ts";
import { asRoot } from "../../cutters/hosts/as-root.ts";
import { formatsOf, whyNotGoBack } from "./going-back.ts";
import type { Program, ProgramFile } from "./program.ts";
import { changedKeys, dataFolderIn, whyNotChange } from "./settings.ts";
import { storageProblemOf } from "./storage-problem.ts";

const commandMsMax = 30_000;
const copyMsMax = 120_000;

/** Tests set `ADRIFT_ROOT`. */
const enter = `cd "\${ADRIFT_ROOT:-}/opt/adrift"`;
const settings = `"\${ADRIFT_ROOT:-}"/etc/adrift/board`;
const stop = "systemctl stop adrift.service";
const start = "sync; systemctl start --no-block adrift.service";
/** Succeeds if the board has the `lua.mjs` that its program names, or its program names none. */
const isComplete = `{ ! grep -q '^// adrift-needs ' board.mjs || sed -n 's|^// adrift-needs ||p' board.mjs | sha256sum --check --status; }`;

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

  /** The SHA-256 of the program that the board starts. Without its `lua.mjs`, as after a power cut in an update, another hash. */
  async sha256(): Promise<string> {
    return (await this.#run(`{ cat board.mjs; ${isComplete} || echo incomplete; } | sha256sum`)).slice(0, 64);
  }

  /** The keys of the board's configuration that differ from the bench's settings. */
  async otherSettings(): Promise<readonly string[]> {
    return (await this.#nextConfiguration())?.keys ?? [];
  }

  /** Why the program with this text would refuse the board's data, or lose some; `null` if it would not. */
  async whyNotChangeTo(text: string): Promise<string | null> {
    const unfitStorage = await storageProblemOf((script) => this.#run(script));
    if (unfitStorage !== null) return unfitStorage;
    const formats = formatsOf(text);
    if (formats === null) return null;
    // For a program that knows labels, the label decides alone.
    const present = formats.labelMax > 1 ? null : formatsOf(await this.#read("board.mjs"));
    return whyNotGoBack(formats, present, await this.#label());
  }

  /** Copies a program, if any, and the bench's settings to the board, and keeps the present ones for `restore`. */
  async copy(program: Program | null): Promise<void> {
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
    await this.#upload("board.next.mjs", program);
    if (program.lua !== null) await this.#upload("lua.next.mjs", program.lua);
    const noLua = program.lua === null ? "rm -f lua.next.mjs; " : "";
    await this.#run(`${noLua}${copyPrograms("", ".previous")}; sync`, "", copyMsMax);
  }

  /** Restarts the board with what was copied. */
  async change(): Promise<void> {
    await this.#run(`${stop}; ${this.#activate}; ${start}`);
  }

  /** Restarts the board with what it had before. Keeps the new program, and then fails, if that has raised the label of the data. */
  async restore(): Promise<void> {
    const previous = this.#changesProgram ? formatsOf(await this.#read("board.previous.mjs")) : null;
    const obstacle = previous && whyNotGoBack(previous, null, await this.#label());
    const ports = this.#changesSettings ? `; cp -p ${settings}.previous.yaml ${settings}.next.yaml` : "";
    const programs = this.#changesProgram ? copyPrograms(obstacle === null ? ".previous" : "", ".next") : "true";
    await this.#run(`${stop}; ${programs}${ports}; ${this.#activate}; ${start}`);
    if (obstacle !== null) throw new BenchFailure(`It keeps the new program. ${obstacle}`);
  }

  async #upload(file: string, { text, sha256 }: ProgramFile): Promise<void> {
    await this.#run(`cat >${file}; echo "${sha256}  ${file}" | sha256sum --check --status`, text, copyMsMax);
  }

  #read(program: "board.mjs" | "board.previous.mjs"): Promise<string> {
    return this.#run(`cat ${program}`, "", copyMsMax);
  }

  /** The label of the board's data folder; 1 if it has none yet. */
  async #label(): Promise<number> {
    const boot = `${dataFolderIn(await this.#run(`cat ${settings}.yaml`))}/log/boot`;
    // The path is the script's input, so that no shell interprets it.
    const firstLine = await this.#run('boot=$(cat); [ ! -e "$boot" ] || head -n 1 "$boot"', boot);
    return Number(/ (\d+)$/m.exec(firstLine)?.[1] ?? 1);
  }

  get #activate(): string {
    // A board that loses power between the two files refuses scripts, since it checks the hash of lua.mjs.
    const lua = "if [ -e lua.next.mjs ]; then mv lua.next.mjs lua.mjs; else rm -f lua.mjs; fi";
    const programs = this.#changesProgram ? `${lua}; mv board.next.mjs board.mjs` : "true";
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

  async #run(script: string, input = "", withinMs = commandMsMax): Promise<string> {
    const command = asRoot(["sh", "-euc", `${enter}; ${script}`]);
    const { status, out, err } = await this.#host.run(command, input, abortedAfter(withinMs));
    if (status === 0) return out;
    const reason = err.trim() || `status ${status}`;
    const advice = reason.startsWith("sudo:") ? " Let this user use sudo without a password." : "";
    throw new BenchFailure(`${this.#host.name}: the board's program cannot be changed (${reason}).${advice}`);
  }
}

type Stage = "" | ".previous" | ".next";

/** The commands that copy both programs. An older `board.mjs` has no `lua.mjs`. */
function copyPrograms(from: Stage, to: Stage): string {
  const lua = `if [ -e lua${from}.mjs ]; then cp lua${from}.mjs lua${to}.mjs; else rm -f lua${to}.mjs; fi`;
  return `cp board${from}.mjs board${to}.mjs; ${lua}`;
}
