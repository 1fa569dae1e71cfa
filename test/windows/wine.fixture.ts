/** Installs the package for Windows, and runs it under Wine. */

import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect } from "vitest";
import { install, pack, runIn } from "../npm.fixture.ts";

/** `.ci/full windows` installs Node for Windows here. */
const nodeFolder = fileURLToPath(new URL("../../node_modules/.cache/windows-node", import.meta.url));

/** What `Wine` needs on this machine. */
export const wineParts = ["wine", "wineserver", "ld", "tar", join(nodeFolder, "node.exe")];

/** Wine 8 lacks this library, from which esbuild takes random bytes. The stand-in forwards to an older function with the same job. */
const randomLibrary = `LIBRARY bcryptprimitives.dll
EXPORTS
ProcessPrng = advapi32.SystemFunction036
`;

/** A Windows program that was started. Its output includes standard error. */
export type Started = { readonly child: ChildProcess; readonly ended: Promise<unknown>; output(): string };

/** A Wine prefix with a project that has installed Adrift. */
export class Wine {
  /** The folder in which all commands run. Like many home folders, its name has a space and an accent. */
  readonly project: string;
  readonly #folder: string;
  readonly #drive: string;
  readonly #env: NodeJS.ProcessEnv;
  #startCount = 0;

  /** @param folder an empty folder, for all files */
  constructor(folder: string) {
    this.#folder = folder;
    this.#drive = join(folder, "prefix/drive_c");
    this.project = join(this.#drive, "Renée Smith");
    this.#env = {
      PATH: process.env["PATH"],
      HOME: folder,
      LANG: "C.UTF-8",
      WINEPREFIX: join(folder, "prefix"),
      WINEPATH: `Z:${nodeFolder.replaceAll("/", "\\")}`,
      WINEDEBUG: "-all",
      // Otherwise, Wine offers to download Mono and Gecko.
      WINEDLLOVERRIDES: "mscoree,mshtml=",
    };
  }

  /** Creates the prefix, and installs the built package with its dependencies for Windows. */
  async install(): Promise<void> {
    mkdirSync(join(this.#folder, "prefix"));
    // Otherwise, Wine boots again for each command.
    spawnSync("wineserver", ["--persistent=120"], { env: this.#env, stdio: "ignore" });
    // Node refuses to start on Windows 7, which is Wine's default.
    const setUp = this.#start(this.#folder, "winecfg", "-v", "win10");
    expect(await setUp.ended, setUp.output()).toEqual([0, null]);
    writeFileSync(join(this.#folder, "random.def"), randomLibrary);
    const library = join(this.#drive, "windows/system32/bcryptprimitives.dll");
    runIn(this.#folder, "ld", ["-m", "i386pep", "--shared", "--entry=0", "-o", library, "random.def"]);
    const tarball = await pack(this.#folder);
    install(this.project, "--os=win32", "--cpu=x64", "--ignore-scripts", tarball);
  }

  /** Starts a command of Adrift, whose words are separated by spaces. */
  start(command: string): Started {
    // `bin/adrift.mjs` would refuse this Node, but Node 26 does not start under Wine 8.
    const main = "node_modules\\adrift-raft\\dist\\controller\\cli\\main.js";
    return this.#start(this.project, "node", main, ...command.split(" "));
  }

  /** Runs a command of Adrift, checks its exit status, and returns its output. */
  async run(command: string, status = 0): Promise<string> {
    const { ended, output } = this.start(command);
    expect(await ended, `adrift ${command}\n${output()}`).toEqual([status, null]);
    return output();
  }

  /** Ends all processes of this prefix. */
  stop(): void {
    for (const option of ["--kill", "--wait"]) spawnSync("wineserver", [option], { env: this.#env });
  }

  #start(cwd: string, ...args: readonly string[]): Started {
    // Under Wine, Node cannot write to a Linux pipe.
    this.#startCount += 1;
    const path = join(this.#folder, `${this.#startCount}.log`);
    const file = openSync(path, "a");
    const child = spawn("wine", args, { cwd, env: this.#env, stdio: ["ignore", file, file] });
    closeSync(file);
    return { child, ended: once(child, "exit"), output: () => readFileSync(path, "utf8") };
  }
}
