/**
 * Writes the archive of a release with what it stores and sends: `node test/upgrades/write-stored.ts COMMIT`. Run it
 * once for each new release. It needs what a `RackOfProcesses` needs, and an idle machine: under load, the connections that
 * record the boards' payloads can miss some.
 */

import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { leaderOf } from "../../controller/bench/cluster/agreement.ts";
import { Connection } from "../../device/mqtt/connection.ts";
import { isSignal } from "../../device/transport/lanes/signals.ts";
import { Release } from "./release.fixture.ts";
import { boards, ReleaseRack, until } from "./release-rack.fixture.ts";
import { commandsOf, experiment, programsOf } from "./runs.fixture.ts";
import { useServices } from "./services.fixture.ts";
import { ballast, isSince, releases, writeStored } from "./stored.fixture.ts";

const name = releases.find((each) => each === process.argv[2]);
if (name === undefined) throw new Error(`Name one of the releases: ${releases.join(", ")}.`);
const files = new Map<string, Buffer>();
const release = await Release.build(name);
try {
  await recordRack();
  if (isSince(name, "d469036")) await recordServices();
  if (isSince(name, "06df1a3b")) await recordRestoredRack();
  await recordRuns();
  add("benches", join(release.folder, "hardware/benches"));
  add("experiments", join(release.folder, "controller/experiment/built-in"));
  writeStored(name, files);
} finally {
  release.remove();
}

/** `pi-1` takes its own snapshots, and `pi-3` receives one. Then the members change twice. */
async function recordRack(): Promise<void> {
  const running = await ReleaseRack.start(release);
  const { rack, cluster } = running;
  const payloads: { readonly topic: string; readonly text: string }[] = [];
  const listeners = rack.access.brokers.map(({ url }) => {
    const message = (topic: string, payload: Buffer) => void payloads.push({ topic, text: payload.toString() });
    const handlers = { up() {}, down() {}, failed() {}, message };
    const connection = new Connection({ url, name: "controller-listener", keys: rack.access.keys, handlers });
    for (const filter of ["raft/+/+", "board/+/status"]) connection.subscribe(`adrift/${rack.bench.cluster}/${filter}`);
    return connection;
  });
  try {
    await running.lead("pi-1");
    const [anna, ben] = [await running.connect("anna", release.library), await running.connect("ben", release.library)];
    await ben.add("once", 7);
    for (const [key, value] of ballast) await anna.write(key, value);
    files.set("data/count", Buffer.from(String(await running.leaveBehind("pi-3", "pi-1", anna))));
    await running.awaitCaughtUp();
    for (const kind of ["demoteMembers", "addMembers"] as const) {
      await until(kind, async () => ((await cluster.carryOut({ kind, boards: ["pi-2"] })) === null ? true : null));
      await anna.write("last", kind);
    }
    await until("pi-2 votes", async () => leaderOf(await cluster.statuses())?.voters.includes("pi-2") || null);
    await anna.write("last", "in the log");
    await running.awaitCaughtUp();
    for (const board of boards.toReversed()) await rack.control(board, "stop");
    for (const board of boards) add(`data/${board}`, dataOf(running, board));
    const configuration = readFileSync(join(rack.folder, "pi-1/etc/adrift/board.yaml"), "utf8");
    files.set("board/board.yaml", Buffer.from(configuration.replaceAll(rack.folder, "/rack")));
    // Signals carry the pieces of large payloads.
    const wanted = payloads.filter(
      ({ text }) => /"online"|"snapshot|"configuration"/.test(text) || isSignal(Buffer.from(text)),
    );
    files.set("wire/payloads.json", Buffer.from(JSON.stringify(wanted)));
  } finally {
    await Promise.all(listeners.map((connection) => connection.close()));
    await running.stop();
  }
}

/** `pi-1` has the data of all services in its log. Later, `pi-3` has it only in a snapshot. A backup has it too. */
async function recordServices(): Promise<void> {
  const running = await ReleaseRack.start(release);
  try {
    await useServices(running, release.name);
    if (isSince(release.name, "979afcb1")) {
      await release.adrift(running.rack.folder, ["backup", "services.backup", "--bench", running.rack.benchFile]);
      files.set("backups/services.backup", readFileSync(join(running.rack.folder, "services.backup")));
    }
    await running.awaitCaughtUp();
    await addStopped(running, "services", "pi-1");
    await running.leaveBehind("pi-3", "pi-2", await running.connect("anna"));
    // A board applies a snapshot before it has stored it, but can lead only afterwards.
    await running.lead("pi-3");
    await running.awaitCaughtUp();
    await addStopped(running, "services", "pi-3");
  } finally {
    await running.stop();
  }
}

/** The rack is restored, and `pi-3` is removed with its replica. `pi-1` has the removal in its log, and `pi-2` in a snapshot. */
async function recordRestoredRack(): Promise<void> {
  const running = await ReleaseRack.start(release);
  const adrift = (...words: string[]) => release.adrift(running.rack.folder, [...words, "--bench", "bench.yaml"]);
  try {
    await useServices(running, release.name);
    await adrift("backup", "services.backup");
    await adrift("restore", "services.backup", "--yes");
    await adrift("members", "remove", "pi-3", "--yes");
    const files = ["log/boot", "log/peers"].map((file) => join(dataOf(running, "pi-3"), file));
    const isStored = () => files.some((file) => readFileSync(file, "utf8").includes('"removal"'));
    await until("pi-3 stores its removal", async () => isStored() || null);
    for (const board of ["pi-3", "pi-1"]) await addStopped(running, "restored", board);
    const anna = await running.connect("anna");
    await until("pi-2 compacts its log", async () => {
      await Promise.all(Array.from({ length: 50 }, () => anna.add("count", 1)));
      return (await running.eventsOf("pi-2")).some(({ type }) => type === "compacted") || null;
    });
    await addStopped(running, "restored", "pi-2");
  } finally {
    await running.stop();
  }
}

async function recordRuns(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "adrift-stored-"));
  try {
    writeFileSync(join(folder, "short.yaml"), experiment);
    for (const [file, text] of Object.entries(programsOf(release))) {
      writeFileSync(join(folder, file), text);
      files.set(`runs/${file}`, Buffer.from(text));
    }
    for (const [run, line] of Object.entries(commandsOf(release.name))) {
      // The counter does not flush, so its run is invalid and shrunk where a power cut loses writes.
      const isInvalid = run === "model" && isSince(release.name, "f32f27a2");
      await release.adrift(folder, line.split(" ")).catch((error) => {
        if (!isInvalid || error.code !== 1) throw error;
      });
      add(`runs/${run}`, join(folder, "runs/latest"));
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Adds a board's data directory below `target`. The board is stopped meanwhile. */
async function addStopped(running: ReleaseRack, target: string, board: string): Promise<void> {
  await running.rack.control(board, "stop");
  add(`${target}/${board}`, dataOf(running, board));
  await running.rack.control(board, "start");
}

function dataOf({ rack }: ReleaseRack, board: string): string {
  return join(rack.folder, board, "var/lib/adrift");
}

/** Adds the files in a folder, except reports, which no command reads. */
function add(target: string, folder: string): void {
  for (const path of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
    const file = join(folder, path);
    if (statSync(file).isFile() && path !== "report.html") files.set(`${target}/${path}`, readFileSync(file));
  }
}
