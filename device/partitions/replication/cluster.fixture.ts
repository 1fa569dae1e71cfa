/** Three boards with real partitions and logs in virtual time. A controller that never fails stands in for Raft. */

import type { Json } from "../../json.ts";
import { createMachineHost } from "../../machine/host.ts";
import { decodeCommand } from "../../machine/log-command.ts";
import {
  type Partition,
  type TopicSettings,
  type TopicsCommand,
  TopicsMachine,
  type TopicsRules,
  topicsRules,
} from "../../machine/topics/index.ts";
import { Upkeep, upkeepRules } from "../../replica/upkeep.ts";
import { asciiBytes, readAscii } from "../../storage/ascii.ts";
import type { DiskRoom } from "../../storage/index.ts";
import { batchesIn, type ProducerStamp, readRecords, writeBatch } from "../batch/index.ts";
import {
  BoardPartitions,
  defaultReplicationSettings,
  nameOf,
  type Outcome,
  type PartitionId,
  type PartitionsMessage,
  type Produced,
  type ReplicationRules,
  replicationRules,
} from "../index.ts";
import { type Logs, openLogs } from "../log/index.ts";
import { PowerDisk } from "./power-disk.fixture.ts";

/** The boards, in the order of their numbers. */
export const names = ["a", "b", "c"] as const;

/** A board's name. */
export type Name = (typeof names)[number];

/** The rules that a test replaces. */
export type Rules = Partial<ReplicationRules & TopicsRules>;

/** A message in flight. */
export type Sent = PartitionsMessage & { readonly from: Name; readonly to: string };

/** A record with the leader epoch of its batch. */
export type StoredRecord = { readonly offset: number; readonly epoch: number; readonly value: string };

/** A request to produce. `result` is `null` while it waits. */
export type Write = { readonly value: string; readonly partition: number; result: Outcome<Produced> | null };

/** By default: `acks=all`, the first partition, no producer id, 30 s, and the present time. */
export type WriteOptions = {
  readonly acks?: 0 | 1 | -1;
  readonly partition?: number;
  readonly producer?: ProducerStamp;
  readonly timeoutMs?: number;
  readonly timestampMs?: number;
};

type Process = {
  readonly partitions: BoardPartitions;
  readonly logs: Logs;
  readonly machine: TopicsMachine;
  applied: number;
};
type Entry = { readonly isUpkeep: boolean; readonly command: Json };

/** Each message, entry and disk operation takes one step. */
const stepUs = 5_000;

/** The boards, their disks and cables, and the controller's log. */
export class Cluster {
  readonly controller: TopicsMachine;
  readonly entries: Entry[] = [];
  readonly disks = { a: new PowerDisk(), b: new PowerDisk(), c: new PowerDisk() };
  readonly running = new Map<Name, Process>();
  readonly writes: Write[] = [];
  readonly warnings: string[] = [];
  /** A board's name for each log that it has set aside. */
  readonly setAside: Name[] = [];
  /** How far each wall clock is ahead. */
  readonly aheadMs = { a: 0, b: 0, c: 0 };
  /** A scarce disk takes records from a leader, but none from clients. */
  readonly rooms: Record<Name, DiskRoom> = { a: "ample", b: "ample", c: "ample" };
  nowUs = 0;
  topic = 0;
  members: readonly Name[] = names;
  /** Called for each message when it is due. */
  fate: (message: Sent) => "deliver" | "lose" | "hold" = () => "deliver";
  afterStep: () => void = () => {};
  readonly #rules: ReplicationRules & TopicsRules;
  readonly #upkeep: Upkeep;
  readonly #cuts = new Set<string>();
  readonly #diskIds = { a: 0, b: 0, c: 0 };
  #inFlight: Sent[] = [];
  #boots = 0;

  constructor(rules: Rules = {}) {
    this.#rules = { ...topicsRules, ...replicationRules, ...rules };
    this.controller = new TopicsMachine(this.#rules);
    const propose = (data: string) => {
      const entry = decodeCommand(data);
      if (entry?.kind === "upkeep") this.#commit({ isUpkeep: true, command: entry.command });
      return { ok: true, index: this.entries.length, term: 1 } as const;
    };
    this.#upkeep = new Upkeep({
      raft: { role: "leader", term: 1, commitIndex: 1, termAt: () => 1, propose },
      machines: createMachineHost({ machines: () => [this.controller] }),
      clock: { monotonicUs: () => this.nowUs, wallMs: () => this.nowUs / 1_000 },
      rules: upkeepRules,
    });
    this.start(...names);
  }

  /** A cluster with one topic. `a` leads its first partition, and `b` is next in line. */
  static withTopic(settings: Partial<TopicSettings> = {}, rules: Rules = {}, partitions = 1, replicas = 3): Cluster {
    const cluster = new Cluster(rules);
    cluster.on("a").use();
    cluster.run(30);
    cluster.topic = cluster.submit({ op: "create", name: "t", partitions, replicas, settings });
    cluster.run(30);
    return cluster;
  }

  on(name: Name): BoardPartitions {
    return this.#process(name).partitions;
  }

  at(partition = 0): PartitionId {
    return { topic: this.topic, partition };
  }

  /** The controller's state of a partition, with names for numbers. */
  roles(number = 0): { leader: Name | null; isr: string; elr: string } {
    const { leader, isr, elr } = this.partition(number);
    const text = (boards: readonly number[]): string =>
      boards
        .map((board) => names[board - 1])
        .sort()
        .join("");
    return { leader: names[(leader ?? 0) - 1] ?? null, isr: text(isr), elr: text(elr) };
  }

  partition(number = 0): Partition {
    const partition = this.controller.topic(this.topic)?.partitions[number];
    if (partition === undefined) throw new Error(`There is no partition ${number}.`);
    return partition;
  }

  /** Commits a command, and returns its index. */
  submit(command: TopicsCommand): number {
    const problem = this.controller.check(command);
    if (problem !== null) throw new Error(problem);
    return this.#commit({ isUpkeep: false, command });
  }

  /** Sends a batch with one record for each word of `value`. `k=v` has the key `k`, and `k=` is its tombstone. */
  produce(
    name: Name,
    value: string,
    { acks = -1, partition = 0, producer, timeoutMs = 30_000, timestampMs }: WriteOptions = {},
  ): Write {
    const records = value.split(" ").map((word) => ({
      timestamp: timestampMs ?? Math.floor(this.nowUs / 1_000),
      key: word.includes("=") ? asciiBytes(word.slice(0, word.indexOf("="))) : null,
      value: word.endsWith("=") ? null : asciiBytes(word),
    }));
    const write: Write = { value, partition, result: null };
    this.writes.push(write);
    this.on(name).produce(
      { ...this.at(partition), batch: writeBatch(records, producer), acks, timeoutMs },
      this.nowUs,
      (result) => {
        if (write.result !== null) throw new Error(`"${value}" was answered twice.`);
        write.result = result;
      },
    );
    return write;
  }

  /** Produces, and runs until the answer, for 100 ms at most. */
  write(name: Name, value: string, options: WriteOptions = {}): Write {
    const write = this.produce(name, value, options);
    for (let step = 0; step < 20 && write.result === null; step += 1) this.#step();
    return write;
  }

  /** What a consumer gets from a board with one read: the values, or the error. */
  consume(name: Name, offset = 0, partition = 0): string {
    let text = "no answer";
    this.on(name).read(this.at(partition), offset, 1 << 20, (result) => {
      text = result.error ?? valuesOf(recordsIn(result.batches));
    });
    if (text === "no answer") this.disks[name].settle();
    return text;
  }

  /** All records of a board's log, committed or not. */
  records(name: Name, partition = 0): StoredRecord[] {
    const log = this.#process(name).logs.log(nameOf(this.topic, partition));
    const records: StoredRecord[] = [];
    for (let offset = log.startOffset; offset < log.endOffset;) {
      const batches: Uint8Array[] = [];
      log.read(offset, log.endOffset, 1 << 20, (read) =>
        batches.push(...(read.kind === "batches" ? read.batches : [])),
      );
      if (batches.length === 0) this.disks[name].settle();
      const last = batches.flatMap((bytes) => [...batchesIn(bytes)]).at(-1);
      if (last === undefined) throw new Error(`${name} cannot read offset ${offset}.`);
      records.push(...recordsIn(batches));
      offset = last.header.lastOffset + 1;
    }
    return records.filter(({ offset }) => offset >= log.startOffset);
  }

  /** The values in the log of each running board. */
  logs(partition = 0): Partial<Record<Name, string>> {
    return Object.fromEntries([...this.running.keys()].map((name) => [name, valuesOf(this.records(name, partition))]));
  }

  /** Cuts a board from the others and the controller, or only from those that are named. */
  cut(name: Name, ...others: readonly (Name | "controller")[]): void {
    for (const other of others.length > 0 ? others : [...names, "controller"])
      this.#cuts.add(`${name} ${other}`).add(`${other} ${name}`);
  }

  heal(): void {
    this.#cuts.clear();
  }

  /** Cuts the power. Of each file's unflushed bytes, `keep` chooses how many survive. */
  stop(name: Name, keep: (unflushedBytes: number) => number = () => 0): void {
    this.running.delete(name);
    this.disks[name].cutPower(keep);
  }

  /** Stops a board, and gives it an empty disk. */
  replaceDisk(name: Name): void {
    this.stop(name);
    this.disks[name] = new PowerDisk();
    this.#diskIds[name] += 1;
  }

  start(...boards: readonly Name[]): void {
    for (const name of boards) {
      this.#boots += 1;
      const machine = new TopicsMachine(this.#rules);
      const host = {
        board: name,
        boot: `boot-${this.#boots}`,
        disk: `disk-${this.#diskIds[name]}`,
        setAside: (_isChosen, done) => {
          this.setAside.push(name);
          done({ ok: true, value: "set-aside" });
        },
        topics: () => machine,
        members: () => this.members,
        wallMs: () => Math.floor(this.nowUs / 1_000) + this.aheadMs[name],
        warn: (message: string) => this.warnings.push(`${name}: ${message}`),
      };
      openLogs(this.disks[name], { roomAfter: () => this.rooms[name] }, (result) => {
        if (!result.ok) throw new Error(result.error.message);
        const partitions = new BoardPartitions(
          { ...host, logs: result.value },
          { ...defaultReplicationSettings, rules: this.#rules },
        );
        this.running.set(name, { partitions, logs: result.value, machine, applied: 0 });
      });
      this.disks[name].settle();
    }
  }

  run(ms: number): void {
    for (const endUs = this.nowUs + ms * 1_000; this.nowUs < endUs;) this.#step();
  }

  /** Runs until a condition holds, and returns the milliseconds that it took. Throws after ten seconds. */
  until(holds: () => boolean): number {
    const startUs = this.nowUs;
    while (!holds()) {
      if (this.nowUs - startUs > 10_000_000) throw new Error(`Still not true: ${holds}`);
      this.#step();
    }
    return (this.nowUs - startUs) / 1_000;
  }

  /** Heals all cuts, starts all boards, and gives them a second. */
  recover(): void {
    this.heal();
    this.start(...names.filter((name) => !this.running.has(name)));
    this.run(1_000);
  }

  #step(): void {
    this.nowUs += stepUs;
    const due = this.#inFlight;
    this.#inFlight = [];
    this.#upkeep.wake(this.nowUs);
    for (const [name, process] of this.running) {
      const isConnected = !this.#cuts.has(`${name} controller`);
      const hasCompleted = this.disks[name].step();
      const entries = isConnected ? this.entries.slice(process.applied, process.applied + 8) : [];
      for (const entry of entries) {
        process.applied += 1;
        apply(process.machine, entry, process.applied);
      }
      this.#deliver(
        due.filter(({ to, from }) => to === name && !this.#cuts.has(`${from} ${to}`)),
        process,
      );
      if (!hasCompleted && entries.length === 0 && process.partitions.nextWakeUs() > this.nowUs) continue;
      const { messages, commands, heartbeat } = process.partitions.drain(this.nowUs);
      for (const message of messages) this.#inFlight.push({ ...message, from: name });
      if (isConnected)
        for (const command of commands)
          this.submit(command.op === "remove" ? { ...command, reassigns: true } : command);
      if (isConnected && heartbeat !== null)
        this.#upkeep.recordActivity({
          type: "query",
          client: name,
          request: 1,
          machine: "topics",
          query: heartbeat,
          mode: "linearizable",
        });
    }
    this.afterStep();
  }

  /** A held message also holds the later ones of its sender. */
  #deliver(messages: readonly Sent[], { partitions }: Process): void {
    const held: Sent[] = [];
    for (const message of messages) {
      const fate = held.some(({ from }) => from === message.from) ? "hold" : this.fate(message);
      if (fate === "deliver") partitions.message(message.from, message, this.nowUs);
      if (fate === "hold") held.push(message);
    }
    this.#inFlight.unshift(...held);
  }

  #commit(entry: Entry): number {
    this.entries.push(entry);
    apply(this.controller, entry, this.entries.length);
    return this.entries.length;
  }

  #process(name: Name): Process {
    const process = this.running.get(name);
    if (process === undefined) throw new Error(`${name} is not running.`);
    return process;
  }
}

function apply(machine: TopicsMachine, { isUpkeep, command }: Entry, index: number): void {
  (isUpkeep ? machine.upkeep : machine).apply(command, { index, timeMs: 0, client: "" });
}

/** The records of uncompressed batches. */
export function recordsIn(batches: readonly Uint8Array[]): StoredRecord[] {
  return batches
    .flatMap((bytes) => [...batchesIn(bytes)])
    .flatMap((batch) => {
      const records = readRecords(batch, {});
      if (typeof records === "string") throw new Error(records);
      return records.map(({ offset, value }) => ({
        offset,
        epoch: batch.header.leaderEpoch,
        value: value === null ? "(deleted)" : readAscii(value, 0, value.length),
      }));
    });
}

function valuesOf(records: readonly StoredRecord[]): string {
  return records.map(({ value }) => value).join(" ");
}
