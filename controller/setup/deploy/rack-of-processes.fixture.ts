/**
 * For tests: a rack whose boards are processes of this machine. Each board has its own folders, an SSH server at its own
 * loopback address, and a shell loop instead of systemd.
 */

import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { formatBoardConfiguration } from "../../../device/board/configuration/format-configuration.ts";
import { provision } from "../../../device/board/disk/data-folder.ts";
import type { RunningBroker } from "../../../device/broker/broker.ts";
import { startBroker } from "../../../device/broker/embedded-broker.ts";
import { freePort } from "../../../device/mqtt/free-port.fixture.ts";
import { keyFiles, readKeys } from "../../../device/mqtt/read-keys.ts";
import { type Bench, parseBench } from "../../../hardware/bench.ts";
import { findPrograms } from "../../benches/local/programs.ts";
import { type RackAccess, rackAccess } from "../../cluster/access.ts";
import { fillKeyFolder } from "../../keys/key-folder.ts";
import { rosterOf } from "../../keys/roster.ts";

/** What a `RackOfProcesses` needs. */
export const rackParts: readonly string[] = ["root", "sshd"];

const addresses = { "pi-1": "127.0.0.11", "pi-2": "127.0.0.12", "pi-3": "127.0.0.13" } as const;
const startsWithinMs = 10_000;

/** Starts the board again whenever it ends, unless it was stopped. */
const supervisor = `
while [ ! -e "$ADRIFT_ROOT/run/end" ]; do
  if [ ! -e "$ADRIFT_ROOT/run/stopped" ]; then
    "${process.execPath}" "$ADRIFT_ROOT/opt/adrift/board.mjs" --config "$ADRIFT_ROOT/etc/adrift/board.yaml" &
    echo $! >"$ADRIFT_ROOT/run/board.pid"
    wait $!
  fi
  sleep 0.1
done
`;

const systemctl = `#!/bin/sh
case "$1" in
  start) rm "$ADRIFT_ROOT/run/stopped" ;;
  stop)
    touch "$ADRIFT_ROOT/run/stopped"
    pid=$(cat "$ADRIFT_ROOT/run/board.pid")
    kill -TERM "$pid" 2>/dev/null || true
    while kill -0 "$pid" 2>/dev/null; do sleep 0.05; done
    ;;
esac
`;

const sudo = `#!/bin/sh
[ "$1" = "-n" ] || exit 1
shift
exec "$@"
`;

/** Three boards, and a broker in this process. */
export class RackOfProcesses {
  readonly folder = mkdtempSync(join(tmpdir(), "adrift-deploy-"));
  readonly benchFile = join(this.folder, "bench.yaml");
  /** The program with which the boards begin. */
  program = "";
  readonly #children: ChildProcess[] = [];
  readonly #path = process.env["PATH"] ?? "";
  #broker: RunningBroker | null = null;

  static async start(): Promise<RackOfProcesses> {
    const rack = new RackOfProcesses();
    try {
      await rack.#start();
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

  async stop(): Promise<void> {
    process.env["PATH"] = this.#path;
    for (const name of Object.keys(addresses)) {
      if (existsSync(join(this.folder, name))) writeFileSync(join(this.folder, name, "run/end"), "");
    }
    for (const child of this.#children) await end(child);
    await this.#broker?.close();
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }

  async #start(): Promise<void> {
    this.program = readFileSync((await findPrograms()).board, "utf8");
    const port = await freePort();
    const boards = Object.entries(addresses).map(([name, address]) => `{ name: ${name}, address: ${address} }`);
    const lines = ["name: rack", `boards: [${boards.join(", ")}]`, "timing: lan"];
    const brokers = `brokers: [{ name: broker, address: "127.0.0.1:${port}" }]`;
    writeFileSync(this.benchFile, `${[...lines, brokers].join("\n")}\n`);
    const keys = join(this.folder, "keys");
    const subjects = rosterOf(this.bench, { clients: ["anna", "ben", "observer"], hosts: ["127.0.0.1"] });
    await fillKeyFolder(keys, { authorityName: "a test", subjects, days: 10, now: new Date() });
    const names = this.bench.boards.map(({ name }) => name);
    const door = { name: "broker", host: "127.0.0.1", port, webSocketPort: null };
    this.#broker = await startBroker({
      ...door,
      keys: readKeys(keys, "broker"),
      cluster: this.bench.cluster,
      boards: names,
    });
    for (const name of names) await this.#startBoard(name, names, keys);
    await this.#startSsh();
  }

  async #startBoard(name: string, names: readonly string[], keys: string): Promise<void> {
    const root = join(this.folder, name);
    for (const path of ["etc/adrift", "opt/adrift", "run", "bin"]) mkdirSync(join(root, path), { recursive: true });
    writeFileSync(join(root, "opt/adrift/board.mjs"), this.program);
    const scripts = { systemctl, sudo, id: "#!/bin/sh\necho 1000\n" };
    for (const [script, text] of Object.entries(scripts)) {
      writeFileSync(join(root, "bin", script), text, { mode: 0o755 });
    }
    const { cluster, timing, boards } = this.bench;
    const data = join(root, "var/lib/adrift");
    await provision(data, { cluster, board: name });
    const configuration = formatBoardConfiguration({
      board: name,
      cluster,
      data,
      boards: boards.map((each) => ({ name: each.name, inbox: each.inbox })),
      founders: names,
      brokers: this.access.brokers,
      serves: null,
      timing,
      raft: { leaseReads: false, clockDriftPpmMax: null, snapshotAfterEntries: null, trailingEntries: null },
      rejoinAfterDamage: false,
      keys: keyFiles(keys, name),
      metricsPort: null,
      logLevel: "silent",
      interfaces: [],
      leds: [],
      console: null,
      zookeeper: null,
    });
    writeFileSync(join(root, "etc/adrift/board.yaml"), configuration);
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
