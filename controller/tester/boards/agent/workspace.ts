/** A learner's program on a board: its files, and the confinement in which it runs. */

import { spawnSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  copyFileSync,
  lchownSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { totalmem } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { platform } from "../../../../device/board/platform.ts";
import { messageOf } from "../../../../device/errors.ts";
import { memoryKibIn } from "../../../base/child/memory.ts";
import { entriesIn, type FolderEntry, orElse } from "../../../base/file-system.ts";
import { LoopDisk } from "../../../bench/disks/loop-disk.ts";
import { MountSpace } from "../../../bench/disks/mount-space.ts";
import { needsPrepared } from "../../../experiment/fault-kinds.ts";
import type { ProgramCommand } from "../../programs/command.ts";
import { type KernelGuard, underKernelGuard } from "../../programs/guard/kernel-guard.ts";
import { childOf } from "../../programs/process/meter.ts";
import { findPython, withPythonSettings } from "../../programs/python.ts";
import type { AgentSetup, NetworkSetup } from "../protocol.ts";
import { mirrorMachine, shareFolders, sharingWords } from "./mirror.ts";
import { ipAddressesIn, serverAddressesIn } from "./node-addresses.ts";
import type { Overlay } from "./overlay.ts";
import { createLoopbackNamespace } from "./service-ports.ts";
import { WallClock } from "./wall-clock.ts";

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

/** A program meets its limit for files before its disk is full. */
const diskSpareMib = 128;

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
root=$1 home=$2 node=$3 user=$4 start=$5 threads=$6 bytes=$7
shift 7
if [ -d "$home/etc" ]; then
  for file in hosts passwd; do mount -n --bind "$home/etc/$file" "$root/etc/$file"; done
  hostname -F "$home/etc/hostname"
fi
if [ -d "$root/../large" ]; then
  (cd "$root/../large"; find . -type f -exec mount -n --bind {} "$home/files/"{} ";")
fi
mount -n --bind "$node" "$home/bin/node"
mount -n --rbind "$home" "$root${inside}"
mount -n --bind /proc "$root/proc"
for shared in /tmp /dev/shm /run; do mount -n -t tmpfs -o size=16m,nr_inodes=1k tmpfs "$root$shared"; done
${shareFolders}
echo 1000 >/proc/self/oom_score_adj
unshare --root="$root" --wd="${inside}/files/$start" prlimit --nproc="$threads" --fsize="$bytes" --core=0 -- \\
  setpriv --reuid="$user" --regid="$user" --clear-groups --no-new-privs --bounding-set=-all -- sh -c 'exec "$@"' sh "$@"
exit $?`;

const namespaces = ["--pid", "--fork", "--kill-child", "--mount-proc", "--ipc", "--uts"];
/** Within the program's home. */
const sitecustomizePath = "python/sitecustomize.py";
const adapterPath = "http-adapter.cjs";

/** The program's folder, and the way to start it. */
export class Workspace {
  /** Why the program runs without confinement; `null` if it is confined. */
  readonly unconfined: string | null;
  /** `null` unless the program has a network of its own. */
  readonly overlay: Overlay | null;
  /** The network namespace of the confined program, for `nsenter`; `null` if it has none that outlasts a start. */
  readonly namespace: string | null = null;
  /** The file system of the program's files, or why they are in a plain folder. */
  readonly disk: LoopDisk | string;
  /** `null` unless the run has faults of clocks. */
  readonly clock: WallClock | null;
  /** The mounts of a confined program: what starts a command among them, and its root and its home there. */
  readonly #mounts: { readonly prefix: readonly string[]; readonly root: string; readonly home: string };
  /** The home, for this process. */
  readonly #home: string;
  readonly #board: string;
  readonly #setup: AgentSetup;
  readonly #limits: typeof limits;
  readonly #memoryMibMax: number;

  /** @param folder The agent's own folder, which other users cannot open. */
  constructor(folder: string, board: string, setup: AgentSetup, overlay: Overlay | null) {
    this.overlay = overlay;
    this.#board = board;
    this.#limits = setup.network === null ? limits : serverLimits;
    this.#setup = setup;
    this.#memoryMibMax = setup.network?.memoryMib ?? memoryMibMax(setup.isRemote, totalmem());
    const root = join(folder, "root");
    const space = canChangeUser ? orReason(() => new MountSpace()) : "that needs root on Linux";
    if (typeof space === "string") {
      [this.disk, this.clock, this.unconfined] = [space, null, space];
      this.#home = join(folder, "home");
      this.#mounts = { prefix: [], root, home: this.#home };
      if (!setup.handover.hasFiles) this.unpack();
      return;
    }
    const needsLoopback = setup.network === null && setup.backing !== null;
    this.namespace = overlay?.path ?? (needsLoopback ? createLoopbackNamespace() : null);
    const unmirrored = orReason(() => mirrorMachine(space, root)) ?? null;
    const sizeMib = setup.handover.hasFiles ? null : this.#limits.filesMib + diskSpareMib;
    const openDisk = (): LoopDisk => new LoopDisk(space, join(folder, "card"), sizeMib);
    this.disk = unmirrored ?? (needsPrepared(setup.faults, "disk") ? orReason(openDisk) : "no fault needs that");
    this.clock =
      unmirrored === null && setup.network !== null && needsPrepared(setup.faults, "clock")
        ? new WallClock(space.outside(root), setup.handover.clock)
        : null;
    const home = join(typeof this.disk === "string" ? folder : this.disk.path, "home");
    this.#mounts = { prefix: space.prefix, root, home };
    this.#home = typeof this.disk === "string" ? home : space.outside(home);
    if (!setup.handover.hasFiles) this.unpack();
    this.unconfined = unmirrored ?? this.#whyNoNamespaces();
  }

  /** The lasting folder of a server, for this process. */
  get data(): string {
    return join(this.#home, "data");
  }

  /** Whether the program is a server, or has created or changed a file. Python's compiled modules do not count. */
  get hasData(): boolean {
    const files = join(this.#home, "files");
    const shipped = new Map(this.#setup.program.files.map((file) => [join(files, file.path), file]));
    const isOwn = ({ path, stats }: FolderEntry): boolean => {
      const file = shipped.get(path);
      if (!stats.isFile() || path.endsWith(".pyc") || file?.source !== undefined) return false;
      return file?.base64 !== orElse(() => readFileSync(path, "base64"), "");
    };
    return this.#setup.network !== null || [...entriesIn(files)].some(isOwn);
  }

  get command(): ProgramCommand {
    const { ownsOutput = false, adapter } = this.#setup.program;
    const { wrappers = 0, ...command } = this.#command();
    const isAdapter = adapter !== undefined;
    const whole = { ...command, ownsOutput, isAdapter, wrappers: isAdapter ? wrappers + 1 : wrappers };
    return this.#guard === null ? whole : underKernelGuard(whole, this.#guard);
  }

  /** `null` if the program has a network namespace of its own. */
  get #guard(): KernelGuard | null {
    const { guard, network } = this.#setup;
    if (guard?.rules.files === undefined || (this.unconfined === null && network?.kind !== "loopback")) return null;
    const files =
      this.unconfined === null
        ? undefined
        : { ...guard.rules.files, ownFolders: [...guard.rules.files.ownFolders, this.#home] };
    return { ...guard, rules: { ...guard.rules, files } };
  }

  #command(): ProgramCommand {
    const { command, folder } = this.#setup.program;
    if (this.unconfined === null) {
      const variables = this.clock?.variables ?? [];
      const withClock = variables.length === 0 ? [] : ["env", ...variables];
      return this.#confined([...withClock, ...this.#adapterWords(`${inside}/bin/node`, inside), ...command]);
    }
    const [name = "", ...given] = command;
    const program = name === "python3" ? (findPython(name) ?? name) : name;
    const [file = "", ...args] = [...this.#adapterWords(process.execPath, this.#home), program, ...given];
    const environment = withPythonSettings(
      {
        ...process.env,
        PATH: this.#searchPath(dirname(process.execPath)).join(delimiter),
        ...this.#variablesIn(this.#home),
      },
      join(this.#home, sitecustomizePath),
    );
    return { file, args, folder: join(this.#home, "files", folder), environment };
  }

  /** On a rack, the folder with Adrift's Node comes first, because the system's Node may be older. */
  #searchPath(nodeFolder: string): readonly string[] {
    return this.#setup.isRemote ? [nodeFolder, ...searchPath] : searchPath;
  }

  /** The words before the command of an HTTP server; none for other programs. The paths are as the program sees them. */
  #adapterWords(node: string, home: string): readonly string[] {
    const { program, network } = this.#setup;
    if (program.adapter === undefined || network === null) return [];
    return [node, join(home, adapterPath), JSON.stringify(serverAddressesIn(network))];
  }

  #variablesIn(home: string): NodeJS.ProcessEnv {
    const { program, backing } = this.#setup;
    if (program.adapter === undefined) return { ...backing?.variables, ADRIFT_DATA: join(home, "files") };
    // `npm start` would ask its registry for updates, on each node.
    return { ...backing?.variables, ADRIFT_DATA: join(home, "data"), npm_config_update_notifier: "false" };
  }

  /** Writes the program's files, and removes all others. */
  unpack(): void {
    const { program, sitecustomize, userId, network } = this.#setup;
    const python = join(this.#home, sitecustomizePath);
    const files = join(this.#home, "files");
    rmSync(this.#home, { recursive: true, force: true, maxRetries: 5 });
    mkdirSync(join(files, program.folder), { recursive: true });
    for (const { path, isExecutable, base64, source, link } of program.files) {
      if (source !== undefined) this.#copyLarge(source, path);
      mkdirSync(dirname(join(files, path)), { recursive: true });
      if (link !== undefined) symlinkSync(link, join(files, path), "junction");
      else writeFileSync(join(files, path), base64, { encoding: "base64", mode: isExecutable ? 0o755 : 0o644 });
    }
    mkdirSync(dirname(python));
    writeFileSync(python, sitecustomize);
    if (network !== null) mkdirSync(this.data, { mode: 0o700 });
    if (program.adapter !== undefined) writeFileSync(join(this.#home, adapterPath), program.adapter);
    if (!canChangeUser) return;
    if (program.adapter !== undefined) chmodSync(join(this.#home, adapterPath), 0o644);
    mkdirSync(join(this.#home, "bin"));
    writeFileSync(join(this.#home, "bin", "node"), "");
    for (const path of [this.#home, join(this.#home, "bin"), dirname(python), python]) chmodSync(path, 0o755);
    for (const { path } of entriesIn(files)) lchownSync(path, userId, userId);
    if (network !== null) this.#prepareForServer(network);
    // An SD card must have the files before its power is cut.
    spawnSync("sync", ["--file-system", files]);
  }

  /** Whether the program's user can run a command, which is given by its name or its path. */
  hasCommand(name: string): boolean {
    if (this.unconfined !== null && name === "python3") return findPython(name) !== null;
    if (this.unconfined !== null) return name === "node" || /[/\\]/.test(name) || platform.findProgram(name) !== null;
    return this.#run(["sh", "-c", 'test -x "$(command -v "$1")"', "sh", name]).status === 0;
  }

  /** Sends a signal to the program with this process, and to all processes that it has started. */
  signal(pid: number, signal: "SIGSTOP" | "SIGCONT" | "SIGKILL"): void {
    if (this.unconfined !== null) {
      // It fails if the program has just ended, which its host reports.
      orElse(() => process.kill(-pid, signal), false);
      return;
    }
    const first = this.firstProcessOf(pid);
    if (first === null) return;
    // PostgreSQL's processes, for example, leave the group. As its user and in its namespace, -1 means only the program.
    const { userId } = this.#setup;
    const asProgram = [`--pid=/proc/${first}/ns/pid`, `--setuid=${userId}`, `--setgid=${userId}`];
    spawnSync("nsenter", [...asProgram, "sh", "-c", `kill -s ${signal.slice(3)} -- -1`]);
  }

  /** The first process in the namespace of the program with this process; `null` while it has no namespace. */
  firstProcessOf(pid: number): number | null {
    return this.unconfined === null ? (childOf(this.#behindGuard(pid)) ?? null) : null;
  }

  /** Which limit the confined program with this process exceeds, as part of a sentence; `null` if none. */
  excess(pid: number): string | null {
    if (this.unconfined !== null) return null;
    const memoryMib = this.processesOf(pid).reduce((sum, each) => sum + memoryKibIn(statusOf(each)), 0) >> 10;
    if (memoryMib > this.#memoryMibMax) {
      const advice =
        this.#setup.network === null ? "" : ". --memory-limit, or memoryLimit in an experiment, raises that";
      return `uses ${memoryMib} MiB of memory, more than the ${this.#memoryMibMax} MiB that this board allows${advice}`;
    }
    const { files, filesMib } = this.#limits;
    let [count, bytes] = [0, 0];
    for (const { stats } of entriesIn(this.#home)) {
      [count, bytes] = [count + 1, bytes + stats.size];
      if (count > files || bytes >= filesMib << 20) {
        return `has more than the ${files} files or ${filesMib} MiB that a board allows`;
      }
    }
    return null;
  }

  /** The folders in `/proc` of the confined program with this process, and of all that it has started. */
  processesOf(pid: number): readonly string[] {
    const processes = `/proc/${this.#behindGuard(pid)}/root/proc`;
    return orElse(() => readdirSync(processes), [])
      .filter((name) => /^\d+$/.test(name))
      .map((name) => join(processes, name))
      .filter((each) => statusOf(each).includes(`\nUid:\t${this.#setup.userId}\t`));
  }

  /** The process of the command itself; 0 until the guard has started it. */
  #behindGuard(pid: number): number {
    return this.#guard === null ? pid : (childOf(pid) ?? 0);
  }

  /** A large file lies beside the disk, which each power cut copies. `enter` mounts it over its beginning among the files. */
  #copyLarge(source: string, path: string): void {
    const copy = join(this.#mounts.root, "../large", path);
    mkdirSync(dirname(copy), { recursive: true });
    copyFileSync(source, copy);
    chmodSync(copy, 0o755);
  }

  /** Servers look up the names of their machine and their user. */
  #prepareForServer(network: NetworkSetup): void {
    const { userId } = this.#setup;
    const etc = join(this.#home, "etc");
    const texts = {
      hostname: [this.#board],
      hosts: [
        "127.0.0.1 localhost",
        ...Object.entries(ipAddressesIn(network)).map(([name, address]) => `${address} ${name}`),
      ],
      passwd: ["root:x:0:0::/root:/bin/sh", `node:x:${userId}:${userId}::${inside}/files:/bin/sh`],
    };
    mkdirSync(etc, { mode: 0o700 });
    chownSync(this.data, userId, userId);
    for (const [name, lines] of Object.entries(texts)) {
      writeFileSync(join(etc, name), `${lines.join("\n")}\n`);
      chmodSync(join(etc, name), 0o644);
    }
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
    const { program, userId, network } = this.#setup;
    const { threads, filesMib } = this.#limits;
    const { prefix, root, home } = this.#mounts;
    const values = [root, home, process.execPath, userId, program.folder, threads, filesMib << 20].map(String);
    const withoutNamespace = network?.kind === "loopback" ? ["unshare"] : ["unshare", "--net"];
    const unshare = this.namespace === null ? withoutNamespace : [`--net=${this.namespace}`, "unshare"];
    // The last folder has the agent's own Node.js, which may be installed where the program's user cannot reach it.
    const path = [...this.#searchPath(`${inside}/bin`), "/usr/bin", "/bin", `${inside}/bin`].join(":");
    return {
      file: "setpriv",
      args: [
        "--pdeathsig",
        "KILL",
        ...prefix,
        ...unshare,
        ...namespaces,
        "sh",
        "-ec",
        enter,
        "sh",
        ...values,
        ...sharingWords(program.sharedFolders ?? []),
        ...command,
      ],
      folder: "/",
      // `unshare`, and the shell that runs `enter`.
      wrappers: 2,
      environment: withPythonSettings(
        { PATH: path, HOME: `${inside}/files`, LANG: "C.UTF-8", ...this.#variablesIn(inside) },
        join(inside, sitecustomizePath),
      ),
    };
  }
}

const canChangeUser = process.platform === "linux" && process.getuid?.() === 0;
const searchPath = [...(process.env["PATH"]?.split(delimiter) ?? []), dirname(process.execPath)];

function statusOf(process: string): string {
  return orElse(() => readFileSync(join(process, "status"), "latin1"), "");
}

function orReason<Value>(create: () => Value): Value | string {
  try {
    return create();
  } catch (error) {
    return messageOf(error);
  }
}
