/** The differences between Linux, macOS and Windows. */

import { type ChildProcess, type SpawnOptions, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { lstatSync, type Stats, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { posix, win32 } from "node:path";

/** An operating system, as far as `Platform` uses it. */
export type System = {
  readonly name: NodeJS.Platform;
  /** `null` on Windows. */
  readonly userId: number | null;
  readonly environment: NodeJS.ProcessEnv;
  temporaryFolder(): string;
  isFile(path: string): boolean;
  /** Sends SIGKILL to a process, or to a process group if `pid` is negative. @throws if there is none */
  kill(pid: number): void;
  /** Runs a program to its end. */
  run(program: string, args: readonly string[]): void;
};

/** The longest path of a socket in bytes. Node truncates a longer one without an error. */
const socketPathBytesMax = { linux: 107, other: 103 };

/** Answers the questions on which operating systems differ. */
export class Platform {
  readonly #system: System;
  readonly #isWindows: boolean;

  constructor(system: System) {
    this.#system = system;
    this.#isWindows = system.name === "win32";
  }

  /** Windows rejects an fsync of a folder. NTFS records changes of names in its journal instead. */
  get canFlushFolders(): boolean {
    return !this.#isWindows;
  }

  /** Whether a write with O_DSYNC is durable. On macOS it leaves the bytes in the drive's cache. */
  get hasDurableWrites(): boolean {
    return this.#system.name === "linux";
  }

  /** The flag with which `open` excludes all others until the file is closed or its process dies; `null` except on Windows. */
  get exclusiveOpenFlag(): number | null {
    // This is libuv's UV_FS_O_EXLOCK, for which Node has no constant.
    return this.#isWindows ? 0x1000_0000 : null;
  }

  /** Whether the mode of a file holds its permissions. Windows keeps them elsewhere. */
  get hasFileModes(): boolean {
    return !this.#isWindows;
  }

  /** Whether the mode of a file shows that other users may read or change it. */
  isOpenToOthers({ mode }: Pick<Stats, "mode">): boolean {
    return this.hasFileModes && (mode & 0o077) !== 0;
  }

  /** Whether a file belongs to this user. Windows reports no owner, but each user has a temporary folder of their own. */
  isOwn({ uid }: Pick<Stats, "uid">): boolean {
    return this.#isWindows || uid === this.#system.userId;
  }

  /** Windows rejects a rename onto a file that is open, also if a virus scanner has opened it for a moment. */
  get canReplaceOpenFiles(): boolean {
    return !this.#isWindows;
  }

  /** A link to a folder from beside it. On Windows only a junction needs no privilege, and its target is absolute. */
  linkToSibling(folder: string): { readonly target: string; readonly type: "dir" | "junction" } {
    if (this.#isWindows) return { target: win32.resolve(folder), type: "junction" };
    return { target: posix.basename(folder), type: "dir" };
  }

  /** The address of a local socket that belongs to a folder; `null` if the folder's path is too long for that. */
  socketIn(folder: string, name: string): string | null {
    if (this.#isWindows) {
      // Named pipes are not in the file system. By default, only their creator may write to them.
      return `\\\\.\\pipe\\adrift-${createHash("sha256").update(folder).digest("hex").slice(0, 32)}-${name}`;
    }
    const path = posix.join(folder, name);
    const bytesMax = this.#system.name === "linux" ? socketPathBytesMax.linux : socketPathBytesMax.other;
    return Buffer.byteLength(path) <= bytesMax ? path : null;
  }

  /** Whether a server can listen on 127.0.0.1 while another has that port on all addresses. It then takes the other's clients. */
  get canShadowPorts(): boolean {
    return this.#system.name !== "linux";
  }

  /** The folder for the sockets of shared SSH connections; `null` on Windows, whose OpenSSH cannot share them. */
  get sshSocketFolder(): string | null {
    if (this.#isWindows) return null;
    // With OpenSSH's socket names, the temporary folder of macOS exceeds the limit for paths.
    const parent = this.#system.name === "darwin" ? "/tmp" : this.#system.temporaryFolder();
    return posix.join(parent, `adrift-ssh-${this.#system.userId}`);
  }

  /** Why a process cannot be paused here; `null` if it can. */
  get whyNoPause(): string | null {
    return this.#isWindows ? "Windows has no signal that pauses a process. Use a simulated bench, or WSL." : null;
  }

  /** The options for a child that Ctrl-C does not reach, and that `killGroup` can end with all its descendants. */
  get ownGroup(): Pick<SpawnOptions, "detached" | "windowsHide"> {
    // On Windows, each child of a detached process would open a console window.
    return this.#isWindows ? { windowsHide: true } : { detached: true };
  }

  /** Kills a child that was started with `ownGroup`, and all processes that it started. */
  killGroup({ pid, exitCode, signalCode }: Pick<ChildProcess, "pid" | "exitCode" | "signalCode">): void {
    if (pid === undefined) return;
    try {
      if (!this.#isWindows) this.#system.kill(-pid);
      // Windows reuses the id of an ended process at once.
      else if (exitCode === null && signalCode === null) {
        this.#system.run("taskkill", ["/pid", String(pid), "/t", "/f"]);
        this.#system.kill(pid);
      }
    } catch {
      // All of them have ended.
    }
  }

  /** The file of a command in the `PATH`, such as `python.exe` for `python`; `null` if there is none. */
  findProgram(name: string): string | null {
    const { delimiter, join } = this.#isWindows ? win32 : posix;
    const endings = this.#isWindows && !this.hasProgramEnding(name) ? this.#programEndings : [""];
    const folders = (this.#system.environment["PATH"] ?? "").split(delimiter);
    const paths = folders.flatMap((folder) => endings.map((ending) => join(folder, name + ending)));
    return paths.find((path) => this.#system.isFile(path)) ?? null;
  }

  /** Whether the name alone marks a file as a program, as `.exe` and `.cmd` do on Windows. */
  hasProgramEnding(name: string): boolean {
    return this.#programEndings.includes(win32.extname(name).toLowerCase());
  }

  /** Not `PATHEXT`: it includes `.js`, which Windows runs with its own script host. */
  get #programEndings(): readonly string[] {
    return this.#isWindows ? [".com", ".exe", ".bat", ".cmd"] : [];
  }

  /** The program that opens addresses in a browser; `null` without a desktop. */
  get browserOpener(): string | null {
    if (this.#system.name === "darwin") return "open";
    if (this.#isWindows) return "explorer";
    if (this.#system.environment["WSL_DISTRO_NAME"] !== undefined) return "explorer.exe";
    const { DISPLAY: x11 = "", WAYLAND_DISPLAY: wayland = "" } = this.#system.environment;
    return x11 === "" && wayland === "" ? null : "xdg-open";
  }
}

/** The platform of this process. */
export const platform = new Platform({
  name: process.platform,
  userId: process.getuid?.() ?? null,
  environment: process.env,
  temporaryFolder: tmpdir,
  isFile,
  kill: (pid) => process.kill(pid, "SIGKILL"),
  run: (program, args) => spawnSync(program, args, { stdio: "ignore", windowsHide: true }),
});

function isFile(path: string): boolean {
  try {
    // Programs of the Microsoft Store, such as its Python, are links that `stat` cannot follow.
    return process.platform === "win32" ? !lstatSync(path).isDirectory() : statSync(path).isFile();
  } catch {
    return false;
  }
}
