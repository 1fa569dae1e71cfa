/** A learner's program on a board: its files, and the confinement in which it runs. */

import { spawnSync } from "node:child_process";
import { chmodSync, chownSync, lstatSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { totalmem } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { platform } from "../../../../device/board/platform.ts";
import type { ProgramCommand } from "../../program-process.ts";
import { withPythonSettings } from "../../python.ts";
import type { AgentSetup, NetworkSetup } from "../protocol.ts";
import type { Overlay } from "./overlay.ts";

/** What a confined program may use, with all processes that it starts. */
const limits = { threads: 512, filesMib: 128, files: 5_000 };
/** Servers reserve space for their logs in advance: etcd takes 128 MB. */
const serverLimits = { ...limits, filesMib: 1_024, files: 20_000 };

/**
 * A third of a board's memory: the system, the board's process and the agent need the rest. Boards that share this machine
 * get a fixed amount, so that a verdict does not depend on the laptop.
 */
export function memoryMibMax(isOwnMachine: boolean, machineBytes: number): number {
  return isOwnMachine ? Math.floor(machineBytes / 3 / 2 ** 20) : 512;
}

/** The memory of a process by its `status` in `/proc`, in RAM or swapped out, without the libraries that it shares. */
export function memoryKibIn(status: string): number {
  const parts = status.matchAll(/^(?:RssAnon|RssShmem|VmSwap):\s+(\d+)/gm);
  return Array.from(parts, ([, kib]) => Number(kib)).reduce((sum, kib) => sum + kib, 0);
}

/** Where the confined program sees its folder. */
const inside = "/var/tmp";

/** Where a node with a network sees its empty, lasting folder. */
export const dataFolder = `${inside}/data`;

/**
 * Runs as root, as the first process of new namespaces. It stays there as the program's parent: a process that changes its user
 * is no longer killed when its parent dies. The program has no writable folder of the board. The last shell looks the command up
 * as the user: `setpriv` itself still has the rights of root.
 */
const enter = `
home=$1 node=$2 user=$3 start=$4 threads=$5 bytes=$6
shift 6
if [ -d "$home/etc" ]; then
  for file in hosts passwd; do mount -n --bind "$home/etc/$file" /etc/$file; done
  hostname -F "$home/etc/hostname"
fi
mount -n --bind "$node" "$home/bin/node"
mount -n --rbind "$home" ${inside}
for shared in /tmp /dev/shm /run; do mount -n -t tmpfs -o size=16m,nr_inodes=1k tmpfs $shared; done
cd "${inside}/files/$start"
echo 1000 >/proc/self/oom_score_adj
prlimit --nproc="$threads" --fsize="$bytes" --core=0 -- \\
  setpriv --reuid="$user" --regid="$user" --clear-groups --no-new-privs --bounding-set=-all -- sh -c 'exec "$@"' sh "$@"
exit $?`;

const namespaces = ["--pid", "--fork", "--kill-child", "--mount-proc", "--ipc", "--uts"];
/** Within the program's home. */
const sitecustomizePath = "python/sitecustomize.py";

/** The program's folder, and the way to start it. */
export class Workspace {
  /** Why the program runs without confinement; `null` if it is confined. */
  readonly unconfined: string | null;
  /** `null` if the program has no network. */
  readonly overlay: Overlay | null;
  readonly #home: string;
  readonly #board: string;
  readonly #setup: AgentSetup;
  readonly #limits: typeof limits;
  readonly #memoryMibMax: number;

  /** @param folder The agent's own folder, which other users cannot open. */
  constructor(folder: string, board: string, setup: AgentSetup, overlay: Overlay | null) {
    this.overlay = overlay;
    this.#board = board;
    this.#limits = overlay === null ? limits : serverLimits;
    this.#home = join(folder, "home");
    this.#setup = setup;
    this.#memoryMibMax = setup.network?.memoryMib ?? memoryMibMax(setup.isRemote, totalmem());
    if (!setup.handover.hasFiles) this.unpack();
    this.unconfined = canChangeUser ? this.#whyNoNamespaces() : "that needs root on Linux";
  }

  get command(): ProgramCommand {
    const { command, folder } = this.#setup.program;
    if (this.unconfined === null) return this.#confined(command);
    const [file = "", ...args] = command;
    const environment = withPythonSettings(
      { ...process.env, PATH: searchPath.join(delimiter) },
      join(this.#home, sitecustomizePath),
    );
    return { file, args, folder: join(this.#home, "files", folder), environment };
  }

  /** Writes the program's files, and removes all others. */
  unpack(): void {
    const { program, sitecustomize, userId } = this.#setup;
    const python = join(this.#home, sitecustomizePath);
    const files = join(this.#home, "files");
    rmSync(this.#home, { recursive: true, force: true, maxRetries: 5 });
    mkdirSync(join(files, program.folder), { recursive: true });
    for (const { path, isExecutable, base64 } of program.files) {
      mkdirSync(dirname(join(files, path)), { recursive: true });
      writeFileSync(join(files, path), base64, { encoding: "base64", mode: isExecutable ? 0o755 : 0o644 });
    }
    mkdirSync(dirname(python));
    writeFileSync(python, sitecustomize);
    if (!canChangeUser) return;
    mkdirSync(join(this.#home, "bin"));
    writeFileSync(join(this.#home, "bin", "node"), "");
    for (const path of [this.#home, join(this.#home, "bin"), dirname(python), python]) chmodSync(path, 0o755);
    for (const { path } of entriesIn(files)) chownSync(path, userId, userId);
    if (this.#setup.network !== null) this.#prepareForServer(this.#setup.network);
    // An SD card must have the files before its power is cut.
    spawnSync("sync", ["--file-system", files]);
  }

  /** Whether the program's user can run a command, which is given by its name or its absolute path. */
  hasCommand(name: string): boolean {
    if (this.unconfined !== null) return name === "node" || name.startsWith("/") || platform.findProgram(name) !== null;
    return this.#run(["sh", "-c", 'test -x "$(command -v "$1")"', "sh", name]).status === 0;
  }

  /** Stops or continues the program with this process, and all processes that it has started. */
  signal(pid: number, signal: "SIGSTOP" | "SIGCONT"): void {
    if (this.unconfined !== null) {
      // It fails if the program has just ended, which its host reports.
      orElse(() => process.kill(-pid, signal), false);
      return;
    }
    // PostgreSQL's processes, for example, leave the group. As its user and in its namespace, -1 means only the program.
    const { userId } = this.#setup;
    const asProgram = [`--pid=/proc/${pid}/ns/pid_for_children`, `--setuid=${userId}`, `--setgid=${userId}`];
    spawnSync("nsenter", [...asProgram, "sh", "-c", `kill -s ${signal.slice(3)} -- -1`]);
  }

  /** Which limit the confined program with this process exceeds, as part of a sentence; `null` if none. */
  excess(pid: number): string | null {
    if (this.unconfined !== null) return null;
    const memoryMib = this.#memoryKib(pid) >> 10;
    if (memoryMib > this.#memoryMibMax) {
      const advice = this.overlay === null ? "" : ". --memory-limit, or memoryLimit in an experiment, raises that";
      return `uses ${memoryMib} MiB of memory, more than the ${this.#memoryMibMax} MiB that this board allows${advice}`;
    }
    const { files, filesMib } = this.#limits;
    let [count, bytes] = [0, 0];
    for (const { size } of entriesIn(this.#home)) {
      [count, bytes] = [count + 1, bytes + size];
      if (count > files || bytes >= filesMib << 20) {
        return `has more than the ${files} files or ${filesMib} MiB that a board allows`;
      }
    }
    return null;
  }

  /** Servers look up the names of their machine and their user. */
  #prepareForServer({ nodes }: NetworkSetup): void {
    const { userId } = this.#setup;
    const [etc, data] = [join(this.#home, "etc"), join(this.#home, "data")];
    const texts = {
      hostname: [this.#board],
      hosts: ["127.0.0.1 localhost", ...nodes.map(({ name, address }) => `${address} ${name}`)],
      passwd: ["root:x:0:0::/root:/bin/sh", `node:x:${userId}:${userId}::${inside}/files:/bin/sh`],
    };
    for (const folder of [etc, data]) mkdirSync(folder, { mode: 0o700 });
    chownSync(data, userId, userId);
    for (const [name, lines] of Object.entries(texts)) {
      writeFileSync(join(etc, name), `${lines.join("\n")}\n`);
      chmodSync(join(etc, name), 0o644);
    }
  }

  /** The memory of all processes in the program's namespace. */
  #memoryKib(pid: number): number {
    const processes = `/proc/${pid}/root/proc`;
    const statuses = orElse(() => readdirSync(processes), [])
      .filter((name) => /^\d+$/.test(name))
      .map((name) => orElse(() => readFileSync(join(processes, name, "status"), "latin1"), ""));
    return statuses
      .filter((status) => status.includes(`\nUid:\t${this.#setup.userId}\t`))
      .reduce((sum, status) => sum + memoryKibIn(status), 0);
  }

  #whyNoNamespaces(): string | null {
    const { status, stderr, error } = this.#run(["true"]);
    return status === 0 ? null : (error?.message ?? stderr.trim().split("\n").at(-1) ?? "");
  }

  #run(command: readonly string[]) {
    const { file, args, folder, environment } = this.#confined(command);
    return spawnSync(file, args, { cwd: folder, env: environment, encoding: "utf8" });
  }

  #confined(command: readonly string[]): ProgramCommand {
    const { program, userId } = this.#setup;
    const { threads, filesMib } = this.#limits;
    const values = [this.#home, process.execPath, userId, program.folder, threads, filesMib << 20].map(String);
    const unshare = this.overlay === null ? ["unshare", "--net"] : ["nsenter", `--net=${this.overlay.path}`, "unshare"];
    // The last folder has the agent's own Node.js, which may be installed where the program's user cannot reach it.
    const path = [...searchPath, "/usr/bin", "/bin", `${inside}/bin`].join(":");
    return {
      file: "setpriv",
      args: ["--pdeathsig", "KILL", ...unshare, ...namespaces, "sh", "-ec", enter, "sh", ...values, ...command],
      folder: "/",
      // `unshare`, and the shell that runs `enter`.
      wrappers: 2,
      environment: withPythonSettings(
        { PATH: path, HOME: `${inside}/files`, LANG: "C.UTF-8" },
        join(inside, sitecustomizePath),
      ),
    };
  }
}

const canChangeUser = process.platform === "linux" && process.getuid?.() === 0;
const searchPath = [...(process.env["PATH"]?.split(delimiter) ?? []), dirname(process.execPath)];

/** A folder and everything in it. Follows no links, and skips what disappears meanwhile. */
function* entriesIn(path: string): Generator<{ readonly path: string; readonly size: number }> {
  const stats = orElse(() => lstatSync(path), null);
  yield { path, size: stats?.size ?? 0 };
  if (stats?.isDirectory() !== true) return;
  for (const name of orElse(() => readdirSync(path), [])) yield* entriesIn(join(path, name));
}

function orElse<Value, Other>(read: () => Value, other: Other): Value | Other {
  try {
    return read();
  } catch {
    return other;
  }
}
