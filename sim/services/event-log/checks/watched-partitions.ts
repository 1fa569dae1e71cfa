/** A board's partitions with checks of every answer and of every turn. */

import type { TopicsCommand } from "../../../../device/machine/topics/index.ts";
import {
  type Batches,
  BoardPartitions,
  type DeleteRecords,
  nameOf,
  type Offsets,
  type Outcome,
  type PartitionId,
  type PartitionsEffects,
  type PartitionsHost,
  type PartitionsMessage,
  type Produce,
  type Produced,
  parseHeader,
  type ReplicationSettings,
} from "../../../../device/partitions/index.ts";
import type { BoardRecord } from "./context.ts";
import type { PartitionChecks } from "./partition-checks.ts";
import { ReplicaChecks } from "./replica-checks.ts";

/** What the boards of one world share. */
export type Watch = {
  /** By the name of the logs. */
  readonly partitions: ReadonlyMap<string, PartitionChecks>;
  /** Whether the boards send nothing further to the controller. */
  readonly isResting: boolean;
  nowUs(): number;
  recordOf(board: string): BoardRecord;
  /** Called for each replica at the end of each turn. */
  settled(board: string, replica: ReplicaChecks): void;
};

/** The partitions of one boot. */
export class WatchedPartitions extends BoardPartitions {
  readonly host: PartitionsHost;
  /** By the name of the log. */
  readonly replicas = new Map<string, ReplicaChecks>();
  readonly #watch: Watch;
  readonly #record: BoardRecord;

  constructor(host: PartitionsHost, settings: ReplicationSettings, watch: Watch) {
    super(host, settings);
    this.host = host;
    this.#watch = watch;
    this.#record = watch.recordOf(host.board);
  }

  override produce(request: Produce, nowUs: number, done: (result: Outcome<Produced>) => void): void {
    super.produce(request, nowUs, (result) => {
      if (result.error === null) {
        const { state, checks } = this.#observe(request) ?? {};
        if (state) checks?.acknowledged(this.host.board, state, request, result.baseOffset);
      }
      done(result);
    });
  }

  override offsets(at: PartitionId): Outcome<Offsets> {
    const result = super.offsets(at);
    if (result.error === null) this.#observe(at)?.checks.shown(this.host.board, result);
    return result;
  }

  override readable(at: PartitionId): Outcome<Offsets> {
    const result = this.offsets(at);
    return result.error === null ? result : super.readable(at);
  }

  override read(at: PartitionId, offset: number, bytesMax: number, done: (result: Outcome<Batches>) => void): void {
    super.read(at, offset, bytesMax, (result) => {
      if (result.error === null) this.#observe(at)?.consumed(offset, result.batches);
      done(result);
    });
  }

  override deleteRecords(
    request: DeleteRecords,
    nowUs: number,
    done: Parameters<BoardPartitions["deleteRecords"]>[2],
  ): void {
    const { state, checks } = this.#observe(request) ?? {};
    const offset = request.offset === -1 ? (state?.highWatermark ?? 0) : request.offset;
    if (checks !== undefined) checks.content.deletedBelow = Math.max(checks.content.deletedBelow, offset);
    super.deleteRecords(request, nowUs, done);
  }

  override message(from: string, message: PartitionsMessage, nowUs: number): void {
    super.message(from, message, nowUs);
    const header = parseHeader(message.header);
    const sender = this.host.topics()?.boardNamed(from);
    if (header === null || !("fetch" in header) || sender === undefined) return;
    const record = this.#watch.recordOf(from);
    record.fetchedWithEpoch = Math.max(record.fetchedWithEpoch, header.epoch);
    for (const part of header.parts)
      this.#observe({ topic: part[0], partition: part[1] })?.fetched(sender.number, header.epoch, part);
  }

  override drain(nowUs: number): PartitionsEffects {
    const aheadMs = this.host.wallMs() - this.#watch.nowUs() / 1_000;
    this.#record.aheadMsMin = Math.min(this.#record.aheadMsMin, aheadMs);
    this.#record.aheadMsMax = Math.max(this.#record.aheadMsMax, aheadMs);
    const effects = super.drain(nowUs);
    for (const command of effects.commands) this.#requested(command);
    const view = this.host.topics();
    for (const { id, name } of this.#watch.partitions.values()) {
      const replica = this.#observe(id, name);
      const partition = view?.topic(id.topic)?.partitions[id.partition];
      if (replica === undefined || partition === undefined) continue;
      replica.settled(partition, (number) => view?.board(number)?.epoch ?? 0);
      this.#watch.settled(this.host.board, replica);
    }
    return this.#watch.isResting ? { ...effects, commands: [], heartbeat: null } : effects;
  }

  #requested(command: TopicsCommand): void {
    if (command.op !== "changeIsr") return;
    for (const change of command.changes) {
      const replica = this.#observe(change);
      if (replica === undefined) continue;
      replica.requestedInEpoch = change.partitionEpoch;
      for (const [number] of change.isr) replica.checks.requested(number);
    }
  }

  /** `undefined` if this board has no such replica. */
  #observe(at: PartitionId, name = nameOf(at.topic, at.partition)): ReplicaChecks | undefined {
    const state = this.describe(at);
    const checks = this.#watch.partitions.get(name);
    if (state === null || checks === undefined) return undefined;
    const replica = this.replicas.get(name) ?? new ReplicaChecks(this.host.board, this.host.logs.log(name), checks);
    this.replicas.set(name, replica);
    replica.observe(state);
    return replica;
  }
}
