/** A client's view of the cluster. It creates the topic, gets a producer id, and then keeps asking for the leaders. */

import { errors, noTopicId, type ResponseBody } from "../../../../device/gateway/kafka/codec/index.ts";
import { topicConfigs } from "../../../../device/gateway/kafka/requests/configs.ts";
import { hasSameItems } from "../../../../device/lists.ts";
import type { NodeName } from "../../../../hardware/model.ts";
import { Connection, type Target } from "./connection.ts";
import { type Context, pauseUs, Timer } from "./context.ts";

/** The board that leads a partition, with its leader epoch and its ISR. */
export type Leader = { readonly board: NodeName; readonly epoch: number; readonly isr: readonly NodeName[] };

/** The first request to a cluster waits until its boards have registered. */
const commandMs = 1_000;

/** The metadata of one client. It asks one board until that fails, then the next. */
export class Metadata {
  topicId = noTopicId;
  /** -1 until a board has assigned one, which precedes the first leader. */
  producerId = -1;
  /** The latest controller, which coordinates all groups. */
  controller: NodeName | null = null;
  readonly #context: Context;
  readonly #connection: Connection;
  readonly #next: Timer;
  /** Kafka's `metadata.max.age.ms`. */
  readonly #ageUs: number;
  readonly #boards = new Map<number, NodeName>();
  /** By partition. A leader stays until a later epoch has one, so a client that is cut off with it keeps writing. */
  readonly #leaders = new Map<number, Leader>();
  #hasTopic = false;
  #failures = 0;

  constructor(context: Context) {
    this.#context = context;
    this.#connection = new Connection(context);
    this.#next = new Timer(context);
    this.#ageUs = context.workload.settings.variety ? context.place.random.pick([250_000, 1_500_000]) : 250_000;
  }

  /** The board to ask for what every board can answer. */
  get anyBoard(): NodeName {
    const { boards } = this.#context.place;
    return boards[this.#failures % boards.length] ?? "";
  }

  leaderOf(partition: number): Leader | undefined {
    return this.#leaders.get(partition);
  }

  boardNumbered(nodeId: number): NodeName | undefined {
    return this.#boards.get(nodeId);
  }

  start(): void {
    this.stop();
    if (!this.#hasTopic) this.#createTopic();
    else if (this.producerId < 0) this.#initProducer();
    else this.#refresh();
  }

  stop(): void {
    this.#next.cancel();
    this.#connection.close();
  }

  #createTopic(): void {
    const { place, workload, topic: name } = this.#context;
    const { partitions: partitionCount, replicas, topic } = workload.settings;
    const replicationFactor = Math.min(replicas, place.boards.length);
    const topics = [{ name, partitionCount, replicationFactor, configs: topicConfigs(topic) }];
    this.#connection.ask(this.#target(commandMs), "createTopics", { topics, timeoutMs: commandMs }, (response) => {
      const error = response?.topics[0]?.error;
      this.#hasTopic = error === errors.none || error === errors.topicAlreadyExists;
      if (this.#hasTopic) this.#initProducer();
      else this.#tryNextBoard();
    });
  }

  #initProducer(): void {
    this.#connection.ask(this.#target(commandMs), "initProducerId", {}, (response) => {
      this.producerId = response?.producerId ?? -1;
      if (this.producerId >= 0) this.#refresh();
      else this.#tryNextBoard();
    });
  }

  #refresh(): void {
    const request = { topics: [{ name: this.#context.topic }], allowAutoTopicCreation: false };
    this.#connection.ask(this.#target(0), "metadata", request, (response) => {
      // A board that is cut off names no controller.
      if (response === null || response.controllerId < 0) return this.#tryNextBoard();
      this.#adopt(response);
      this.#next.set(this.#ageUs, () => this.#refresh());
    });
  }

  #adopt({ brokers, controllerId, topics: [topic] }: ResponseBody<"metadata">): void {
    const { name: client, queue, note } = this.#context.place;
    for (const { nodeId, rack } of brokers) if (rack !== null) this.#boards.set(nodeId, rack);
    this.controller = this.#boards.get(controllerId) ?? null;
    if (topic?.error !== errors.none) return;
    this.topicId = topic.topicId;
    for (const { partition, leaderId, leaderEpoch, isr: numbers } of topic.partitions) {
      const board = this.#boards.get(leaderId);
      const known = this.#leaders.get(partition);
      const isr = numbers.flatMap((number) => this.#boards.get(number) ?? []);
      if (board === undefined || leaderEpoch < (known?.epoch ?? 0)) continue;
      if (leaderEpoch === known?.epoch && hasSameItems(isr, known.isr)) continue;
      this.#leaders.set(partition, { board, epoch: leaderEpoch, isr });
      note({ atUs: queue.nowUs, kind: "partitionReached", client, partition, leader: board, leaderEpoch, isr });
    }
  }

  #target(parkedMs: number): Target {
    return { board: this.anyBoard, parkedMs };
  }

  #tryNextBoard(): void {
    this.#failures += 1;
    this.#next.set(pauseUs, () => this.start());
  }
}
