/**
 * For tests: a rack whose boards are processes of this machine. Each board has its own folders, an SSH server at its own
 * loopback address, and a shell loop instead of systemd.
 */

import { type ChildProcess, execFile, execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { BoardConfiguration } from "../../../../device/board/configuration/configuration.ts";
import { formatBoardConfiguration } from "../../../../device/board/configuration/format-configuration.ts";
import type { RunningBroker } from "../../../../device/broker/broker.ts";
import { startBroker } from "../../../../device/broker/embedded-broker.ts";
import { freePort } from "../../../../device/mqtt/free-port.fixture.ts";
import { keyFiles, readKeys } from "../../../../device/mqtt/read-keys.ts";
import { type Bench, parseBench } from "../../../../hardware/bench.ts";
import { type RackAccess, rackAccess } from "../../cluster/access.ts";
import { fillKeyFolder } from "../../keys/key-folder.ts";
import { rosterOf } from "../../keys/roster.ts";
import { findPrograms } from "../../local/programs.ts";

/** What a `RackOfProcesses` needs. */
export const rackParts: readonly string[] = ["root", "sshd"];

const addresses = { "pi-1": "127.0.0.11", "pi-2": "127.0.0.12", "pi-3": "127.0.0.13" } as const;
const startsWithinMs = 10_000;
const clients = ["anna", "ben", "observer"];
const run = promisify(execFile);

/** Starts the board again whenever it ends, unless it was stopped. */
const supervisor = `
while [ ! -e "$ADRIFT_ROOT/run/end" ]; do
  if [ ! -e "$ADRIFT_ROOT/run/stopped" ]; then
    "$ADRIFT_ROOT/opt/adrift/bin/node" "$ADRIFT_ROOT/opt/adrift/board.mjs" --config "$ADRIFT_ROOT/etc/adrift/board.yaml" >>"$ADRIFT_ROOT/run/log" 2>&1 &
    echo $! >"$ADRIFT_ROOT/run/board.pid"
    wait $!
  fi
  sleep 0.1
done
`;

/** Like the real one in `test/guests/fakes.system.test.ts`, it prints nothing, and accepts a repeated `start` or `stop`. */
const systemctl = `#!/bin/sh
case "$1" in
  start) rm -f "$ADRIFT_ROOT/run/stopped" ;;
  stop)
    touch "$ADRIFT_ROOT/run/stopped"
    pid=$(cat "$ADRIFT_ROOT/run/board.pid")
    kill -TERM "$pid" 2>/dev/null || true
    while kill -0 "$pid" 2>/dev/null; do sleep 0.05; done
    ;;
esac
echo "$1" >>"$ADRIFT_ROOT/../service-calls"
`;

/** Needs no password, and keeps the user. The tests in `test/rack` deploy with the real sudo. */
const sudo = `#!/bin/sh
[ "$1" = "-n" ] || exit 1
shift
exec "$@"
`;

/** The parts of another version of Adrift with which a rack is set up. Its boards then run their own brokers. */
export type RackOrigin = {
  /** The path of the boards' program. */
  readonly program: string;
  /** The path of its `lua.mjs`; `null` for a version without scripts. */
  readonly lua: string | null;
  /** Adds the folder `keys` to a folder with a `bench.yaml`. */
  writeKeys(folder: string, clients: readonly string[]): Promise<void>;
  formatConfiguration(configuration: BoardConfiguration): string;
};

/** Three boards. Their broker runs in this process, unless the rack has an origin. */
export class RackOfProcesses {
  readonly folder = mkdtempSync(join(tmpdir(), "adrift-deploy-"));
  readonly benchFile = join(this.folder, "bench.yaml");
  /** The program with which the boards begin. */
  program = "";
  readonly #children: ChildProcess[] = [];
  readonly #path = process.env["PATH"] ?? "";
  #broker: RunningBroker | null = null;

  static async start(origin: RackOrigin | null = null): Promise<RackOfProcesses> {
    const rack = new RackOfProcesses();
    try {
      await rack.#start(origin);
      return rack;
    } catch (error) {
      await rack.stop();
      throw error;
    }
  }

  get bench(): Bench {
    return parseBench(readFileSync(this.benchFile, "utf8"), this.benchFile);
  }

  get access(): RackAccess {
    return rackAccess(this.bench, this.folder);
  }

  /** What each board's program has after the text that the first one had. */
  get additions(): readonly string[] {
    return Object.keys(addresses).map((name) =>
      readFileSync(join(this.folder, name, "opt/adrift/board.mjs"), "utf8").slice(this.program.length),
    );
  }

  /** Writes a changed program, and returns its path. */
  bundle(name: string, change: (text: string) => string): string {
    const path = join(this.folder, name);
    writeFileSync(path, change(this.program));
    return path;
  }

  /** Stops a board's program and waits for its end, or starts it again. */
  async control(board: string, action: "start" | "stop"): Promise<void> {
    const root = join(this.folder, board);
    await run(join(root, "bin/systemctl"), [action], { env: { PATH: this.#path, ADRIFT_ROOT: root } });
  }

  /** Returns the verbs of all boards' calls of `systemctl` since the last time, in the order in which they ended. */
  takeServiceCalls(): readonly string[] {
    const file = join(this.folder, "service-calls");
    const calls = readFileSync(file, { encoding: "utf8", flag: "a+" }).match(/\w+/g) ?? [];
    rmSync(file);
    return calls;
  }

  /** Makes a board's command fail while `work` runs, if its arguments match a shell pattern. */
  async whileFailing<Result>(
    board: string,
    command: string,
    pattern: string,
    work: () => Promise<Result>,
  ): Promise<Result> {
    const file = join(this.folder, board, "bin", command);
    const original = existsSync(file) ? readFileSync(file, "utf8") : `#!/bin/sh\nexec /bin/${command} "$@"\n`;
    const failure = `case "$*" in ${pattern}) echo "${command} has failed" >&2; exit 1 ;; esac`;
    writeFileSync(file, original.replace("\n", `\n${failure}\n`), { mode: 0o755 });
    return await work().finally(() => writeFileSync(file, original));
  }

  /** What a board has logged in all its boots. */
  logOf(board: string): string {
    return readFileSync(join(this.folder, board, "run/log"), "utf8");
  }

  async stop(): Promise<void> {
    process.env["PATH"] = this.#path;
    for (const name of Object.keys(addresses)) {
      if (existsSync(join(this.folder, name))) writeFileSync(join(this.folder, name, "run/end"), "");
    }
    for (const child of this.#children) await end(child);
    await this.#broker?.close();
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }

  async #start(origin: RackOrigin | null): Promise<void> {
    // For the programs of `bundle`. Without an origin, the boards begin without it, as those of an older version do.
    copyFileSync((await findPrograms()).lua, join(this.folder, "lua.mjs"));
    this.program = readFileSync(origin?.program ?? (await findPrograms()).board, "utf8");
    if (origin === null) {
      await this.#startBroker();
    } else {
      const brokers: string[] = [];
      for (const [name, address] of Object.entries(addresses)) {
        brokers.push(`{ name: on-${name}, board: ${name}, address: "${address}:${await freePort()}" }`);
      }
      this.#writeBench(brokers);
      await origin.writeKeys(this.folder, clients);
    }
    await Promise.all(Object.keys(addresses).map((name) => this.#startBoard(name, origin)));
    await this.#startSsh();
  }

  #writeBench(brokers: readonly string[]): void {
    const boards = Object.entries(addresses).map(([name, address]) => `{ name: ${name}, address: ${address} }`);
    const lines = ["name: rack", `boards: [${boards.join(", ")}]`, "timing: lan", `brokers: [${brokers.join(", ")}]`];
    writeFileSync(this.benchFile, `${lines.join("\n")}\n`);
  }

  async #startBroker(): Promise<void> {
    const port = await freePort();
    this.#writeBench([`{ name: broker, address: "127.0.0.1:${port}" }`]);
    const keys = join(this.folder, "keys");
    const subjects = rosterOf(this.bench, { clients, hosts: ["127.0.0.1"] });
    await fillKeyFolder(keys, { authorityName: "a test", subjects, days: 10, now: new Date() });
    const door = { name: "broker", host: "127.0.0.1", port, webSocketPort: null };
    this.#broker = await startBroker({
      ...door,
      keys: readKeys(keys, "broker"),
      cluster: this.bench.cluster,
      boards: Object.keys(addresses),
    });
  }

  async #startBoard(name: string, origin: RackOrigin | null): Promise<void> {
    const root = join(this.folder, name);
    for (const path of ["etc/adrift", "opt/adrift/bin", "run", "bin"]) mkdirSync(join(root, path), { recursive: true });
    writeFileSync(join(root, "opt/adrift/board.mjs"), this.program);
    symlinkSync(process.execPath, join(root, "opt/adrift/bin/node"));
    if (origin?.lua) copyFileSync(origin.lua, join(root, "opt/adrift/lua.mjs"));
    const scripts = { systemctl, sudo, id: "#!/bin/sh\necho 1000\n" };
    for (const [script, text] of Object.entries(scripts)) {
      writeFileSync(join(root, "bin", script), text, { mode: 0o755 });
    }
    const { cluster, timing, boards } = this.bench;
    const own = this.access.brokers.find((broker) => broker.name === `on-${name}`);
    const format = origin?.formatConfiguration.bind(origin) ?? formatBoardConfiguration;
    const configuration = format({
      board: name,
      cluster,
      data: join(root, "var/lib/adrift"),
      boards: boards.map((each) => ({ name: each.name, inbox: each.inbox })),
      founders: Object.keys(addresses),
      brokers: this.access.brokers,
      serves: own === undefined ? null : { broker: own.name, ...placeOf(own.url), webSocketPort: null },
      timing,
      raft: { leaseReads: false, clockDriftPpmMax: null, snapshotAfterEntries: null, trailingEntries: null },
      rejoinAfterDamage: false,
      keys: keyFiles(join(this.folder, "keys"), name),
      metricsPort: null,
      logLevel: "warn",
      interfaces: [],
      leds: [],
      console: null,
      zookeeper: null,
    });
    const file = join(root, "etc/adrift/board.yaml");
    writeFileSync(file, configuration);
    await run(process.execPath, [join(root, "opt/adrift/board.mjs"), "--config", file, "--provision"]);
    const env = { PATH: this.#path, ADRIFT_ROOT: root };
    this.#children.push(spawn("sh", ["-c", supervisor], { env, stdio: "ignore" }));
  }

  /** A real server for each board, and a client that finds them all at one port, with a key of its own. */
  async #startSsh(): Promise<void> {
    mkdirSync("/run/sshd", { recursive: true, mode: 0o755 });
    for (const name of ["host", "user"]) {
      execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(this.folder, name)]);
    }
    const port = await freePort();
    for (const { name, address } of this.bench.boards) {
      const root = join(this.folder, name);
      const lines = [
        `ListenAddress ${address}:${port}`,
        `HostKey ${this.folder}/host`,
        `AuthorizedKeysFile ${this.folder}/user.pub`,
        "StrictModes no",
        "PermitRootLogin yes",
        "PasswordAuthentication no",
        "UsePAM no",
        "PidFile none",
        `SetEnv HOME=${this.folder} ADRIFT_ROOT=${root} PATH=${root}/bin:${this.#path}`,
      ];
      writeFileSync(join(root, "sshd_config"), `${lines.join("\n")}\n`);
      const server = spawn("/usr/sbin/sshd", ["-D", "-e", "-f", join(root, "sshd_config")], {
        stdio: ["ignore", "ignore", "pipe"],
      });
      this.#children.push(server);
      await saysThatItListens(server);
    }
    const client = join(this.folder, "client");
    mkdirSync(client);
    const trusting = "-o UserKnownHostsFile=/dev/null -o StrictHostKeyChecking=no -o LogLevel=ERROR";
    const words = `/usr/bin/ssh -F none -i ${this.folder}/user -o IdentitiesOnly=yes -p ${port} ${trusting}`;
    writeFileSync(join(client, "ssh"), `#!/bin/sh\nexec ${words} "$@"\n`);
    chmodSync(join(client, "ssh"), 0o755);
    process.env["PATH"] = `${client}:${this.#path}`;
  }
}

function placeOf(url: string): { readonly host: string; readonly port: number } {
  const { hostname, port } = new URL(url);
  return { host: hostname, port: Number(port) };
}

async function saysThatItListens(server: ChildProcess): Promise<void> {
  const signal = AbortSignal.timeout(startsWithinMs);
  let said = "";
  while (!said.includes("listening on")) {
    if (server.stderr === null) return;
    const [text] = await once(server.stderr, "data", { signal });
    said += String(text);
  }
}

/** Ends a process with all that it has started. */
async function end(child: ChildProcess): Promise<void> {
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
  const gone = once(child, "exit");
  const children = spawnSync("ps", ["-o", "pid=", "--ppid", String(child.pid)], { encoding: "utf8" }).stdout;
  child.kill("SIGKILL");
  await gone;
  for (const pid of children.split("\n").map(Number)) if (pid > 1) kill(pid);
}

function kill(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // It has ended by itself.
  }
}
