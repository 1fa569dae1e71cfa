/** Compares the event log with librdkafka's mock cluster, in alternating rounds, and measures what the mock lacks. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { kafka } from "../../../device/gateway/kafka/protocol.ts";
import type { KafkaSettings } from "../../../device/gateway/kafka/settings.ts";
import { controllerNode } from "../../../hardware/bench.ts";
import { BenchFailure } from "../../base/bench.ts";
import { MemoryWatch } from "../../base/child/memory.ts";
import { installCommands } from "../../base/packages.ts";
import { UserError } from "../../base/shell.ts";
import { grouped } from "../../base/words.ts";
import type { LocalBench } from "../../bench/local/local-bench.ts";
import { type AtEnd, withCleanup } from "../../bench/start-cleanly.ts";
import { pidsOf, startBoards } from "../adrift-cluster.ts";
import type { Layout } from "../choices.ts";
import type { ComparisonSettings, OwnComparison } from "../comparison.ts";
import { until } from "../contestant.ts";
import { type Metered, metered } from "../load/load-share.ts";
import type { OnStep } from "../measure.ts";
import { rowOf, type Unit, type Values } from "../row.ts";
import { consume, libraryVersion, produce, rolesOf, startMock, type TopicAt } from "./kcat.ts";

/** The measurements of one layout. `records` is the number in each round. */
type Run = ComparisonSettings & { readonly layout: Layout; readonly records: number; readonly onStep: OnStep };

/** Running boards: their names by address, and all addresses. `write` creates a file of records. */
type Boards = {
  readonly local: LocalBench;
  readonly names: ReadonlyMap<string, string>;
  readonly servers: string;
  write(records: number): string;
};

const recordBytes = 100;

/** The mock's topics have four partitions, and each keeps only 5 MB. So consumers read eight topics in turn. */
const partitions = 4;
const readTopics = 8;

/** The large log has the records of this many rounds. */
const largeLogRounds = 20;

/** The comparison with the installed librdkafka. @throws {UserError} if kcat is missing */
export function findKafka(): OwnComparison {
  const version = libraryVersion();
  if (version === null) {
    throw new UserError(`kcat is not installed. Leave out --vs, or install it with ${installCommands("kcat")}.`);
  }
  const notes = [
    "The peer is not Kafka: it is librdkafka's mock cluster, which keeps records only in memory, checks and copies",
    "nothing, and drops all but the last 5 MB of a partition. Boards flush each record before they acknowledge it.",
    `The times are those of whole kcat processes. Producing uses one partition; consuming reads ${readTopics} topics of`,
    `${partitions} partitions in turn, so that the mock has all records.`,
    "kcat and its start limit the mock's rates, so the ratios favour the boards, and do not predict those with Kafka.",
    "Failover: from the cut until another leader has acknowledged a record with acks=all.",
    "Restart: from the start of a killed board until it is in sync again.",
  ];
  return {
    title: `mock of librdkafka ${version}`,
    note: notes.join(" "),
    load: (seconds) => `${grouped(recordsIn(seconds))} records of ${recordBytes} bytes after one to warm up.`,
    parts: ["writes", "reads", "cut", "start"],
    async measure(settings, onStep) {
      for (const layout of settings.layouts) {
        const run = { ...settings, layout, onStep, records: recordsIn(settings.seconds) };
        for (const measure of [measureOneReplica, measureThreeReplicas, measureCuts])
          await withCleanup((atEnd) => measure(run, atEnd));
      }
    },
  };
}

/** A million with the default of `--seconds`, and never more. */
function recordsIn(seconds: number): number {
  const parts = readTopics * partitions;
  return parts * Math.ceil(Math.min(1_000_000, 200_000 * seconds) / parts);
}

async function measureOneReplica(run: Run, atEnd: AtEnd): Promise<void> {
  if (!run.parts.includes("writes") && !run.parts.includes("reads")) return;
  const boards = await start(run, { replicas: 1, partitions }, false, atEnd);
  const both = [boards.servers, await startMock(atEnd)];
  if (run.parts.includes("writes")) await measureProducing(run, "one replica", "1", boards, both);
  if (!run.parts.includes("reads")) return;
  const topics = Array.from({ length: readTopics }, (_, at) => `read-${at}`);
  const file = boards.write(run.records / readTopics / partitions);
  for (const at of both.flatMap((servers) => topics.map((topic) => ({ servers, topic })))) {
    await awaitInSync(at, 1);
    for (let number = 0; number < partitions; number += 1) await produce(at, file, "1", number);
  }
  const consumeAll = async (servers: string): Promise<void> => {
    for (const topic of topics) await consume({ servers, topic }, run.records / readTopics);
  };
  await alternate(run, "consume, one replica", both, consumeAll);
}

async function measureThreeReplicas(run: Run, atEnd: AtEnd): Promise<void> {
  if (!run.parts.includes("writes") && !run.parts.includes("start")) return;
  const boards = await start(run, {}, false, atEnd);
  if (run.parts.includes("writes"))
    await measureProducing(run, "three replicas", "all", boards, [boards.servers, await startMock(atEnd)]);
  if (run.parts.includes("start")) await measureLargeLog(run, boards);
}

async function measureProducing(run: Run, what: string, acks: "1" | "all", boards: Boards, both: readonly string[]) {
  const file = boards.write(run.records);
  const topic = "written";
  for (const servers of both) await awaitInSync({ servers, topic }, acks === "all" ? 3 : 1);
  await alternate(run, `produce, ${what}, acks=${acks}`, both, (servers) => produce({ servers, topic }, file, acks));
}

/** Runs a load on the boards and on the mock in turns. The first round only warms up. */
async function alternate(run: Run, what: string, both: readonly string[], load: (servers: string) => Promise<void>) {
  const rates: [Metered[], Metered[]] = [[], []];
  for (let round = 0; round <= run.rounds; round += 1) {
    run.onStep(`${what}, ${round === 0 ? "warming up" : `round ${round} of ${run.rounds}`}`);
    for (const [at, servers] of both.entries()) {
      const { value: tookMs, loadShare } = await metered(process.pid, () => timed(() => load(servers)));
      if (round > 0) rates[at]?.push({ value: (1_000 * run.records) / tookMs, loadShare });
    }
  }
  report(run, what, "operations a second", rates);
}

async function measureLargeLog(run: Run, { local, names, servers, write }: Boards): Promise<void> {
  const at = { servers, topic: "large" };
  const what = `with ${grouped((largeLogRounds * run.records * recordBytes) / 1e6)} MB of log`;
  const file = write(run.records);
  await awaitInSync(at, 3);
  const memory = new MemoryWatch(() => pidsOf(local));
  const most = await metered(process.pid, async () => {
    for (let round = 1; round <= largeLogRounds; round += 1) {
      run.onStep(`filling the log, ${round} of ${largeLogRounds}`);
      await produce(at, file, "all");
    }
    await consume(at, run.records);
    const bytes = memory.stop();
    return bytes === null ? null : bytes / 1e6;
  }).finally(() => memory.stop());
  report(run, `memory of a board ${what}, most`, "megabytes", [[most], []]);
  const restartsMs: number[] = [];
  for (let round = 1; round <= run.rounds; round += 1) {
    run.onStep(`restart ${what}, ${round} of ${run.rounds}`);
    const { board, others } = await findLeader(names, at);
    await local.machines.kill(board);
    await until("the killed board is out of sync", async () => (await rolesOf(others)).inSync < 3);
    restartsMs.push(await timed(() => local.machines.start(board).then(() => awaitInSync(others, 3))));
  }
  report(run, `restart ${what}`, "milliseconds", [restartsMs, []]);
}

/** Each cut has a new topic. Their leaders rotate, so some cuts also hit Raft's leader. */
async function measureCuts(run: Run, atEnd: AtEnd): Promise<void> {
  if (!run.parts.includes("cut")) return;
  const { local, names, servers, write } = await start(run, {}, true, atEnd);
  const file = write(1);
  const valuesMs: Metered[] = [];
  for (let time = 1; time <= run.faults; time += 1) {
    run.onStep(`failover after a cut, ${time} of ${run.faults}`);
    const { board, address, others } = await findLeader(names, { servers, topic: `cut-${time}` });
    // The cut must come at any point between two heartbeats.
    await pause(200 * Math.random());
    local.cabling.cut(board, "both", null);
    const failOver = async (): Promise<void> => {
      await until("another leader", async () => ![address, null].includes((await rolesOf(others)).leader));
      await produce(others, file, "all");
    };
    valuesMs.push(await metered(process.pid, () => timed(failOver)));
    local.cabling.heal(board);
    await awaitInSync(others, 3);
  }
  report(run, "fail-over, partition's leader cut off", "milliseconds", [valuesMs, []]);
}

async function start(run: Run, settings: Partial<KafkaSettings>, cables: boolean, atEnd: AtEnd): Promise<Boards> {
  run.onStep(`starting three boards, ${run.layout}`);
  const local = await startBoards(run.layout, { kafka: settings }, cables);
  atEnd(() => local.close());
  const addresses = await local.addressesFor(kafka, controllerNode);
  const names = new Map(addresses.map(({ board, host, port }) => [`${host}:${port}`, board]));
  const write = (records: number): string => {
    const file = join(local.runFolder, `records-${records}`);
    writeFileSync(file, Buffer.alloc(records * (recordBytes + 1), `${"x".repeat(recordBytes)}\n`));
    return file;
  };
  return { local, names, servers: [...names.keys()].join(), write };
}

/** Waits until all replicas are in sync. Returns their leader, and the topic at the other boards. */
async function findLeader(names: Boards["names"], at: TopicAt) {
  await awaitInSync(at, 3);
  const address = (await rolesOf(at)).leader;
  const board = names.get(address ?? "");
  if (board === undefined) throw new BenchFailure(`The topic ${at.topic} has lost its leader without a fault.`);
  return { board, address, others: { ...at, servers: [...names.keys()].filter((each) => each !== address).join() } };
}

function awaitInSync(at: TopicAt, replicas: number): Promise<void> {
  return until(`the replicas of ${at.topic} are in sync`, async () => (await rolesOf(at)).inSync >= replicas, 60_000);
}

async function timed(work: () => Promise<void>): Promise<number> {
  const beganMs = performance.now();
  await work();
  return performance.now() - beganMs;
}

function report({ layout, onRows }: Run, what: string, unit: Unit, values: Values): void {
  onRows([rowOf({ what, layout, unit, inFlight: null }, values)]);
}
