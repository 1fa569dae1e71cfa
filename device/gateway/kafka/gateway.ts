/**
 * A board's endpoint for Kafka's clients, as a state machine. It joins the connections, the handlers of requests, this
 * board's partitions and the coordinator of groups, and takes their commands to Raft's leader.
 */

import type { TopicsCommand } from "../../machine/topics/index.ts";
import { BoardPartitions, type Partitions, type PartitionsHost, slownessOf } from "../../partitions/index.ts";
import { type Logs, type LogsOptions, openLogs } from "../../partitions/log/index.ts";
import { inheritanceOf, onlyCopiesOf, type RemovalRules } from "../../removal/index.ts";
import type { Inheritance } from "../../storage/disk.ts";
import type { Reply, Request } from "../../transport/protocol.ts";
import type { AddressedMessage, Gateway, GatewayEffects, GatewayMessage, Peer } from "../gateway.ts";
import { Calls, laneRequests } from "./calls.ts";
import { Connections } from "./connections/index.ts";
import { Coordinator, type CoordinatorOptions } from "./groups/index.ts";
import type { KafkaHost } from "./host.ts";
import {
  type Context,
  createHandlers,
  Fetches,
  leaderFor,
  RecordChecks,
  RefusedBatches,
  topicsOf,
  withCluster,
} from "./requests/index.ts";
import type { KafkaSettings } from "./settings.ts";
import { Waits } from "./waits.ts";

/** Replacements of times, limits and rules, for experiments and mutants. */
export type KafkaOptions = {
  readonly logs?: Pick<LogsOptions, "memoryBytesMax" | "rules" | "onBatch">;
  readonly createPartitions?: (host: PartitionsHost) => Partitions;
  readonly groups?: CoordinatorOptions;
  readonly removalRules?: RemovalRules;
};

/** The ranges of request numbers. Replies to heartbeats are not needed, so their lane has no client. */
const lanes = { clients: 0, own: 1, heartbeats: 2 };

/** The partitions repeat their commands, so a board without a leader need not collect them. */
const ownCallsMax = 8;

const reopenUs = 1_000_000;

/** The endpoint of one board for Kafka's clients, during one boot. It logs nothing before the cluster's first client. */
export class KafkaGateway implements Gateway {
  readonly #context: Context;
  readonly #options: KafkaOptions;
  readonly #connections: Connections;
  readonly #fetches: Fetches;
  readonly #groups: Coordinator;
  /** The calls of the partitions and the coordinator. */
  readonly #ownCalls: Calls;
  /** When to open the logs: never while that is under way or done. */
  #openUs = 0;
  #heartbeats = 0;

  constructor(host: KafkaHost, settings: KafkaSettings, options: KafkaOptions = {}) {
    const calls = new Calls(host, lanes.clients);
    const context: Context = {
      host,
      settings,
      calls,
      waits: new Waits(),
      refusedBatches: new RefusedBatches(),
      recordChecks: new RecordChecks(host.decompressors),
      logs: null,
      partitions: null,
      nowUs: 0,
      usedUs: null,
    };
    this.#context = context;
    this.#options = options;
    this.#ownCalls = new Calls(host, lanes.own);
    this.#fetches = new Fetches(context, () => this.#connections.hasRoom);
    this.#groups = new Coordinator(
      {
        ...host,
        submit: (call, done, nowUs) => this.#ownCalls.submit(call, done, nowUs),
        topic: (name) => {
          const topic = topicsOf(context).topicNamed(name);
          return topic && { id: topic.id, partitionCount: topic.partitions.length };
        },
        leader: (connection) => leaderFor(context, this.#connections.peerOf(connection)),
      },
      options.groups,
    );
    this.#connections = new Connections({
      ...host,
      handlers: createHandlers(context, this.#fetches, this.#groups),
      onRequest: () => {
        context.usedUs ??= context.nowUs;
      },
      onClosed: (id) => {
        this.#fetches.disconnected(id);
        this.#groups.disconnected(id, context.nowUs);
      },
    });
  }

  /** This board's replicas and their logs, for checks and displays. `null` while the board is starting. */
  get replicas(): { readonly partitions: Pick<Partitions, "describe">; readonly logs: Logs } | null {
    const { partitions, logs } = this.#context;
    return partitions === null || logs === null ? null : { partitions, logs };
  }

  connected(id: number, peer: Peer, nowUs: number): void {
    this.#context.nowUs = nowUs;
    this.#connections.connected(id, peer, nowUs);
  }

  mayRead(id: number): boolean {
    return this.#connections.mayRead(id);
  }

  receive(id: number, bytes: Uint8Array, nowUs: number): void {
    this.#context.nowUs = nowUs;
    this.#connections.receive(id, bytes, nowUs);
  }

  ended(id: number): void {
    this.#connections.ended(id);
  }

  disconnected(id: number): void {
    this.#connections.disconnected(id);
  }

  reply(reply: Reply, nowUs: number): void {
    for (const { client } of [this.#context.calls, this.#ownCalls]) client.receive(reply, nowUs);
  }

  /** The next `drain` reads the machines. */
  applied(): void {}

  restored(): void {}

  leaderChanged(nowUs: number): void {
    for (const { client } of [this.#context.calls, this.#ownCalls]) client.retrySoon(nowUs);
  }

  message(from: string, message: GatewayMessage, nowUs: number): void {
    this.#context.nowUs = nowUs;
    this.#context.partitions?.message(from, message, nowUs);
  }

  recordsToMove(): number {
    return this.#context.partitions?.recordsToMove() ?? 0;
  }

  damagedPartitions(): readonly string[] {
    return this.#context.partitions?.damagedPartitions() ?? [];
  }

  nextWakeUs(): number {
    const { calls, waits, recordChecks, partitions, nowUs } = this.#context;
    const nextUs = Math.min(
      partitions === null && this.#diskId() !== null ? this.#openUs : Number.POSITIVE_INFINITY,
      calls.nextWakeUs(),
      waits.nextWakeUs(),
      recordChecks.nextWakeUs(),
      partitions?.nextWakeUs() ?? Number.POSITIVE_INFINITY,
      this.#ownCalls.nextWakeUs(),
      this.#connections.nextWakeUs(),
      this.#fetches.nextWakeUs(),
      this.#groups.nextWakeUs(),
    );
    return Math.max(nowUs, nextUs);
  }

  /** The other parts handle their deadlines in `drain`. */
  wake(nowUs: number): void {
    this.#context.nowUs = nowUs;
    if (nowUs >= this.#groups.nextWakeUs()) this.#groups.wake(nowUs);
  }

  /** Each part comes after those that give it work, so that most requests need only one turn. */
  drain(nowUs: number): GatewayEffects {
    const { host, calls, waits, recordChecks } = this.#context;
    this.#context.nowUs = nowUs;
    this.#start(nowUs);
    calls.deliver(nowUs);
    this.#ownCalls.deliver(nowUs);
    waits.run(nowUs, host.hasTime);
    this.#connections.serve(nowUs);
    recordChecks.run(nowUs);
    const requests: Request[] = [];
    const messages = this.#drainPartitions(requests, nowUs);
    this.#fetches.run();
    this.#groups.flush(nowUs);
    requests.push(...this.#ownCalls.drain(nowUs), ...calls.drain(nowUs));
    const { send, close } = this.#connections.drain(nowUs);
    return { send, close, requests, messages };
  }

  /** Opens the logs once the identity of the board is known, and then starts the partitions. */
  #start(nowUs: number): void {
    if (this.#context.partitions !== null) return;
    const { host, logs } = this.#context;
    const disk = this.#diskId();
    if (disk === null) return;
    if (logs !== null) {
      const { board, name: boot, members, setAside, wallMs, warn } = host;
      const slowness = slownessOf(host.cluster().electionTimeoutMaxUs);
      const topics = () => (host.machine("topics") === undefined ? undefined : topicsOf(this.#context));
      const partitionsHost = { board, boot, disk, logs, setAside, topics, members, slowness, wallMs, warn };
      this.#context.partitions =
        this.#options.createPartitions?.(partitionsHost) ?? new BoardPartitions(partitionsHost);
    } else if (nowUs >= this.#openUs) this.#openLogs();
  }

  /** `null` in a cluster that has had no client, since the question would create the board's folder. */
  #diskId(): string | null {
    const isUsed = this.#context.usedUs !== null || topicsOf(this.#context).boards.length > 0;
    return isUsed ? this.#context.host.diskId(this.#inherit) : null;
  }

  readonly #inherit = (diskId: string): Inheritance | null => {
    const { board, hasJoined } = this.#context.host;
    return hasJoined() ? inheritanceOf(topicsOf(this.#context), board, diskId, this.#options.removalRules) : null;
  };

  #openLogs(): void {
    const { disk, decompressors, roomAfter, founding, warn } = this.#context.host;
    const onError: LogsOptions["onError"] = (log, { message }) =>
      warn("could not write a partition of the event log", { partition: log.name, reason: message });
    this.#openUs = Number.POSITIVE_INFINITY;
    openLogs(disk, { ...this.#options.logs, decompressors, roomAfter, founding, onError }, (result) => {
      if (result.ok) {
        this.#context.logs = result.value;
        return;
      }
      warn("could not open the partitions of the event log", { reason: result.error.message });
      this.#openUs = this.#context.nowUs + reopenUs;
    });
  }

  /** Adds the fields without which a command has the effect that it had in earlier formats. */
  #completed(command: TopicsCommand): TopicsCommand | null {
    if (command.op === "register") return withCluster(this.#context, { ...command, holdsElr: true });
    return command.op === "remove" ? { ...command, reassigns: true } : command;
  }

  #reportLostDisk(disk: string): void {
    const { board, hasJoined, progress, warn } = this.#context.host;
    const topics = topicsOf(this.#context);
    const before = topics.boardNamed(board);
    const { applied, committed } = progress();
    if (!before?.epoch || before.disk === disk || !hasJoined() || applied < committed) return;
    const partitions = onlyCopiesOf(topics, board)
      .map(({ topic, partition }) => `${topic}/${partition}`)
      .join(", ");
    if (partitions !== "")
      warn("this board's former disk had records that no running board has: keep that disk", { partitions });
  }

  #drainPartitions(requests: Request[], nowUs: number): readonly AddressedMessage[] {
    const { host, partitions, usedUs } = this.#context;
    if (partitions === null) return [];
    if (usedUs !== null) partitions.use();
    const { messages, commands, heartbeat, changed } = partitions.drain(nowUs);
    for (const at of changed) this.#fetches.changed(at);
    for (const each of commands) {
      if (this.#ownCalls.client.load() >= ownCallsMax) break;
      const command = this.#completed(each);
      if (command === null) continue;
      if (command.op === "register") this.#reportLostDisk(command.disk);
      this.#ownCalls.submit({ kind: "command", machine: "topics", command }, () => undefined, nowUs);
    }
    if (heartbeat !== null) {
      this.#heartbeats += 1;
      const request = lanes.heartbeats * laneRequests + this.#heartbeats;
      // Raft's leader records activity only for the queries that it must confirm.
      const mode = "linearizable";
      requests.push({ type: "query", client: host.name, request, machine: "topics", query: heartbeat, mode });
    }
    return messages;
  }
}
