/** Moves the wall clock of a server with libfaketime. Its monotonic clock stays, as when NTP sets a machine's time. */

import { chmodSync, existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { orElse, readBytes } from "../../../base/file-system.ts";
import type { ClockState } from "../protocol.ts";

/** Within the program's root. */
const library = "/.libfaketime.so";
const offsetFile = "/.clock";
/** A drift is a jump in each such time. */
const driftStepMs = 20;

/** The clock of one node. It keeps its offset over the node's restarts. */
export class WallClock {
  /** Why the program runs without the library; `null` if it has it. */
  #obstacle: string | null;
  #unmoved: string | null = null;
  readonly #root: string;
  #offsetUs = 0;
  #drift: NodeJS.Timeout | undefined;

  /** @param root The program's root folder. */
  constructor(root: string, { offsetUs, obstacle }: ClockState = { offsetUs: 0, obstacle: null }) {
    this.#obstacle = obstacle;
    this.#root = root;
    const folders = ["/usr/lib64", "/usr/lib", ...readdirSync("/usr/lib").map((name) => join("/usr/lib", name))];
    const found = folders.map((folder) => join(folder, "faketime/libfaketimeMT.so.1")).find((path) => existsSync(path));
    if (found === undefined) this.#obstacle = missingLibrary(existsSync);
    else this.#write(library, withoutSleep(readFileSync(found)));
    this.jump(offsetUs);
  }

  get state(): ClockState {
    return { offsetUs: Math.round(this.#offsetUs), obstacle: this.#obstacle };
  }

  /** The variables for the program, each as `NAME=value`. */
  get variables(): readonly string[] {
    if (this.#obstacle !== null) return [];
    // Java's timed waits return at once with the "fix".
    const settings = [
      "NO_CACHE=1",
      "DONT_FAKE_MONOTONIC=1",
      "FORCE_MONOTONIC_FIX=0",
      "DISABLE_SHM=1",
      `TIMESTAMP_FILE=${offsetFile}`,
    ];
    return [`LD_PRELOAD=${library}`, "NO_FAKE_STAT=1", ...settings.map((setting) => `FAKETIME_${setting}`)];
  }

  /** Leaves the library out of later starts. Returns `false` if the program already runs without it. */
  giveUp(): boolean {
    if (this.#obstacle !== null) return false;
    this.#obstacle = "the server does not start with libfaketime";
    return true;
  }

  /**
   * Returns why the node keeps the machine's time, or `null`. A reason stays, since the server may be down at the next call.
   *
   * @param processes Their folders in `/proc`.
   */
  inspect(processes: readonly string[]): string | null {
    for (const each of processes) this.#unmoved ??= orElse(() => obstacleOf(each), null);
    return this.#obstacle ?? this.#unmoved;
  }

  jump(byUs: number): void {
    this.#offsetUs += byUs;
    this.#write(offsetFile, `${this.#offsetUs < 0 ? "" : "+"}${(this.#offsetUs / 1_000_000).toFixed(6)}\n`);
  }

  setDrift(driftPpm: number): void {
    clearInterval(this.#drift);
    let lastMs = performance.now();
    const step = (): void => {
      const nowMs = performance.now();
      this.jump(((nowMs - lastMs) * driftPpm) / 1_000);
      lastMs = nowMs;
    };
    if (driftPpm !== 0) this.#drift = setInterval(step, driftStepMs);
  }

  #write(name: string, content: string | Uint8Array): void {
    const path = this.#root + name;
    writeFileSync(`${path}~`, content);
    chmodSync(`${path}~`, 0o755);
    renameSync(`${path}~`, path);
  }
}

/** The obstacle on a machine without the library, with the advice that works there. */
export function missingLibrary(exists: (path: string) => boolean): string {
  if (exists("/usr/bin/apt")) return 'it needs libfaketime, which "apt install faketime" installs';
  const source = exists("/boot/firmware/adrift.image") ? "a new build of Adrift's image" : "the system's packages";
  return `it needs libfaketime, from ${source}`;
}

/** Version 0.9.10 breaks sleeps until a monotonic time, such as Python's. Under another name, its function is not called. */
function withoutSleep(bytes: Buffer): Buffer {
  const at = bytes.indexOf("\0clock_nanosleep\0");
  if (at !== -1) bytes.write("_", at + 1);
  return bytes;
}

function obstacleOf(process: string): string | null {
  const name = readFileSync(join(process, "comm"), "utf8").trim();
  // The type and the name of the note with Go's build id.
  const isGo = readBytes(join(process, "exe"), 0, 65_536).includes("\x04\0\0\0Go\0\0");
  if (isGo) return `${name} is written in Go, which reads the clock without the C library`;
  const maps = readFileSync(join(process, "maps"), "utf8");
  // A process that is just starting has only the dynamic linker, and one that is ending has nothing.
  const isLoading = !maps.includes("[vdso]") || (maps.includes("/ld-") && !/\/libc[.-]/.test(maps));
  return isLoading || maps.includes(library) ? null : `${name} is linked statically, or was started without LD_PRELOAD`;
}
