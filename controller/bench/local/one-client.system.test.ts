import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { type ConnectedClient, connect } from "../../../device/mqtt/client.ts";
import { readKeys } from "../../../device/mqtt/read-keys.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { builtInBench } from "../../base/built-in.ts";
import { builtProgram } from "../../base/command.fixture.ts";
import { fillKeyFolder } from "../keys/key-folder.ts";
import { rosterOf } from "../keys/roster.ts";
import { expectInTime, type MissedDeadline } from "../stalls.fixture.ts";
import type { AttackName, AttackSettings } from "./attacker.fixture.ts";
import { type LocalBench, startLocalBench } from "./local-bench.ts";

/** The length of each attack: several election timeouts. */
const attackMs = 2_000;
/** A write that takes longer was starved. It leaves time to repeat a lost request. */
const writeMsMax = 2_000;

const attackerProgram = await builtProgram(new URL("./attacker.fixture.ts", import.meta.url));
const folder = useTemporaryFolder();
const keys = join(folder, "keys");
const bench = parseBench(builtInBench(process.env["ATTACK_BENCH"] ?? "five-boards")?.text ?? "", "bench.yaml");
const boards = bench.boards.map(({ name }) => name);
const terms = new Map<string, number>();

/** A longer silence of a process can cause an election. */
const slackMs = bench.timing.electionMinMs - bench.timing.heartbeatMs;
const starvedTurns = join(folder, "starved-turns.txt");
const turnRecorder = new URL("./starved-turns.fixture.mjs", import.meta.url);
turnRecorder.search = String(new URLSearchParams({ file: starvedTurns, slackMs: String(slackMs) }));

let local: LocalBench;
let alice: ConnectedClient;

beforeAll(async () => {
  const subjects = rosterOf(bench, { clients: ["alice", "eve"], hosts: [] });
  await fillKeyFolder(keys, { authorityName: "attacks", subjects, days: 2, now: new Date() });
});

const attacks: readonly AttackName[] = [
  "flightRecords",
  "unreadAnswers",
  "connections",
  "manyQuietClients",
  "churn",
  "silentSockets",
  "sessions",
  "writes",
  "reads",
  "staleReads",
  "deepValues",
  "deepValuesToLeader",
  "largePayloads",
  "largePayloadsToLeader",
  "smallPayloads",
  "subscriptions",
];

// A larger board also lets 32 MB of garbage gather, and has two spaces of 16 MB for new objects.
describe.each([
  { memory: "512 MB", memoryBytes: 450e6, megabytesMax: 150 },
  { memory: "4 GB", memoryBytes: 4e9, megabytesMax: 150 + 64 },
])("boards of $memory", ({ memoryBytes, megabytesMax }) => {
  beforeAll(async () => {
    const memory = `data:text/javascript,process.constrainedMemory=()=>${memoryBytes}`;
    vi.stubEnv("NODE_OPTIONS", `--import=${memory} --import=${turnRecorder}`);
    // With forwarders, Raft's messages would wait behind the attack in this process.
    local = await startLocalBench({ bench, folder: null, forwarders: false, keys });
    vi.unstubAllEnvs();
    terms.clear();
    alice = await enter();
    alice.onStatus(({ from, status }) => status !== null && terms.set(from, status.term));
    await alice.write("large", "x".repeat(60_000));
  });

  afterAll(async () => {
    await alice?.close();
    await local?.close();
  });

  test.each(attacks)(
    "given one client that attacks with %s, then another client is served, and the leader stays",
    (attack) => expectInTime(() => missDuring(attack, megabytesMax)),
  );
});

/** Attacks once, and checks the boards' memory. Returns the deadline that the boards or another client have missed, if any. */
async function missDuring(attack: AttackName, megabytesMax: number): Promise<MissedDeadline | null> {
  const before = await settledTerm();
  writeFileSync(starvedTurns, "");
  const attacker = await begin(attack);
  let slowestMs = 0;
  try {
    const endsMs = performance.now() + attackMs;
    while (performance.now() < endsMs) {
      const startMs = performance.now();
      await alice.write("x", startMs);
      slowestMs = Math.max(slowestMs, performance.now() - startMs);
    }
    const another = await enter();
    await another.close();
    const megabytes = local.machines.boards.map(({ pid }) => residentMegabytes(pid));
    console.log(`${attack}: slowest write ${Math.round(slowestMs)} ms, boards ${megabytes.join(", ")} MB`);
    expect(Math.max(...megabytes)).toBeLessThan(megabytesMax);
  } finally {
    attacker.kill();
  }
  if ((await settledTerm()) > before) {
    const stall = /.+/.exec(readFileSync(starvedTurns, "utf8"))?.[0];
    return { what: `The boards held an election during ${attack}.`, slackMs, stall };
  }
  if (slowestMs <= writeMsMax) return null;
  return { what: `A write took ${Math.round(slowestMs)} ms during ${attack}.`, slackMs: slowestMs - writeMsMax };
}

function enter(): Promise<ConnectedClient> {
  const brokers = local.brokers.map(({ url }) => url);
  return connect({ cluster: bench.cluster, brokers, keys: readKeys(keys, "alice"), deadlineMs: 60_000 });
}

/** The term, once all boards agree on it and the cluster accepts writes. */
async function settledTerm(): Promise<number> {
  await alice.write("x", 0);
  await expect.poll(() => [terms.size, new Set(terms.values()).size]).toEqual([boards.length, 1]);
  return Math.max(...terms.values());
}

async function begin(attack: AttackName): Promise<ChildProcess> {
  const settings: AttackSettings = {
    attack,
    cluster: bench.cluster,
    boards,
    ports: local.brokers.map(({ url }) => Number(new URL(url).port)),
    keys: { folder: keys, name: "eve" },
  };
  const child = spawn(process.execPath, [attackerProgram, JSON.stringify(settings)], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
  });
  await once(child, "message");
  return child;
}

function residentMegabytes(pid: number | null): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Math.round(Number(/VmRSS:\s+(\d+)/.exec(status)?.[1]) / 1_024);
}
