/** A bench for the client library's suite: three boards as processes, on Debian's mosquitto. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findPrograms } from "../../controller/bench/local/programs.ts";
import { formatBoardConfiguration } from "../../device/board/configuration/format-configuration.ts";
import { provision } from "../../device/board/disk/data-folder.ts";
import { mosquittoFiles } from "../../device/broker/mosquitto.ts";
import { type ConnectedClient, connect } from "../../device/mqtt/client.ts";
import { freePort } from "../../device/mqtt/free-port.fixture.ts";
import { type LibraryBench, patient } from "./library.suite.ts";

const cluster = "bench";
const names = ["pi-1", "pi-2", "pi-3"];

/** Starts the broker and the boards. */
export async function createMosquittoBench(): Promise<LibraryBench> {
  const folder = mkdtempSync(join(tmpdir(), "adrift-mosquitto-"));
  const port = await freePort();
  const url = `mqtt://127.0.0.1:${port}`;
  const { board: program } = await findPrograms();
  const mosquitto = startMosquitto(folder, port);
  const boards = new Map<string, ChildProcess>();
  for (const name of names) {
    await provision(join(folder, name), { cluster, board: name, founders: names });
    writeFileSync(configurationFile(name), configurationOf(name));
    start(name);
  }
  const watcher = await connect({ cluster, brokers: [url], ...patient });

  function configurationFile(name: string): string {
    return join(folder, `${name}.yaml`);
  }

  function configurationOf(name: string): string {
    return formatBoardConfiguration({
      board: name,
      cluster,
      data: join(folder, name),
      boards: names.map((each) => ({ name: each, inbox: "broker" })),
      founders: names,
      brokers: [{ name: "broker", url }],
      serves: null,
      timing: { heartbeatMs: 50, electionMinMs: 300, electionMaxMs: 600 },
      raft: { leaseReads: false, clockDriftPpmMax: null, snapshotAfterEntries: null, trailingEntries: null },
      rejoinAfterDamage: false,
      keys: null,
      metricsPort: null,
      logLevel: "silent",
      interfaces: [],
      leds: [],
      console: null,
    });
  }

  function start(name: string): void {
    boards.set(name, spawn(process.execPath, [program, "--config", configurationFile(name)], { stdio: "ignore" }));
  }

  return {
    connect: (options) => connect({ cluster, brokers: [url], ...patient, ...options }),
    cutClients: () => void mosquitto.kill("SIGSTOP"),
    heal() {
      mosquitto.kill("SIGCONT");
      for (const [name, { exitCode, signalCode }] of boards) if (exitCode !== null || signalCode !== null) start(name);
    },
    async loseLeader() {
      const leader = boards.get(await leaderOf(watcher));
      if (leader !== undefined) await end(leader);
    },
    async close() {
      await watcher.close();
      await Promise.all([...boards.values(), mosquitto].map(end));
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

function startMosquitto(folder: string, port: number): ChildProcess {
  const file = join(folder, "mosquitto.conf");
  const settings = { name: "broker", host: "127.0.0.1", port, webSocketPort: null, cluster, boards: names, keys: null };
  writeFileSync(file, mosquittoFiles(settings).configuration);
  return spawn("mosquitto", ["-c", file], { stdio: "ignore" });
}

/** The leader in the latest term that boards have reported. */
export async function leaderOf(watcher: ConnectedClient): Promise<string> {
  await watcher.read("any");
  const leaders: { readonly board: string; readonly term: number }[] = [];
  watcher.onStatus(({ from, status }) => {
    if (status?.role === "leader") leaders.push({ board: from, term: status.term });
  })();
  return leaders.sort((one, other) => other.term - one.term)[0]?.board ?? "";
}

/** Uses SIGKILL, which also ends a stopped process. */
async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = once(child, "exit");
  child.kill("SIGKILL");
  await ended;
}
