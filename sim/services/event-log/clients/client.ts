/** The client of `workload: { kind: event-log }`: a producer, and perhaps a member of the group. */

import { type ApiName, apiNames, apis } from "../../../../device/gateway/kafka/codec/index.ts";
import type { Random } from "../../../../device/random.ts";
import type { ClientPlace, ServiceClient } from "../../client.ts";
import type { LogClientEvent } from "../events.ts";
import { LogRecorder } from "../log-recorder.ts";
import { groupName, topicName } from "../settings.ts";
import { Connection } from "./connection.ts";
import { Consumer } from "./consumer.ts";
import { type Context, type LogWorkload, Timer } from "./context.ts";
import { Metadata } from "./metadata.ts";
import { Producer } from "./producer.ts";
import { Reader } from "./reader.ts";

/** The client needs leader epochs in all of these, and the ids of topics. */
const oldestVersions: Partial<Record<ApiName, number>> = { produce: 3, metadata: 10, offsetCommit: 6, offsetFetch: 5 };

/**
 * One client. A run ends in three steps:
 *
 * 1. After `hurry`, it gets a last record acknowledged in each partition, and its consumer catches up. Then it is served.
 * 2. When all clients are served, no send is open. At `stopWork`, the first client sends one more record to each partition.
 * 3. It reads each partition from the start up to that record, emits `readToEnd`, and is quiet.
 */
export class EventLogClient implements ServiceClient {
  readonly name: string;
  /** Rises once after each `hurry`, when the client is served. */
  answered = 0;
  readonly #context: Context;
  readonly #metadata: Metadata;
  readonly #producer: Producer;
  readonly #consumer: Consumer | null;
  readonly #administration: Connection;
  readonly #restart: Timer;
  readonly #ending: Timer;
  #phase: "stopped" | "working" | "hurrying" | "served" = "stopped";
  /** The partitions that the final read has not finished. */
  #unread = 0;

  constructor(workload: LogWorkload, place: ClientPlace<LogClientEvent>) {
    const { consumers, variety } = workload.settings;
    const isStatic = variety?.staticMembers === true && place.index % 2 === 1;
    // Only the latest versions have all fields of a static member.
    const drawn = variety === undefined || isStatic ? null : drawVersions(place.random);
    const versionOf = (name: ApiName): number => drawn?.get(name) ?? apis[name].last;
    const context = { place, workload, topic: place.prefix + topicName, group: place.prefix + groupName, versionOf };
    this.name = place.name;
    this.#context = context;
    this.#metadata = new Metadata(context);
    this.#producer = new Producer(context, this.#metadata);
    this.#consumer = place.index < consumers ? new Consumer(context, this.#metadata, isStatic) : null;
    this.#administration = new Connection(context);
    this.#restart = new Timer(context);
    this.#ending = new Timer(context);
  }

  /** Whether it has been served since the latest `hurry`. Reset by `stopWork`. */
  get isServed(): boolean {
    return this.#phase === "served";
  }

  get isQuiet(): boolean {
    const isBusy = this.#unread + this.#administration.openRequests > 0;
    return !isBusy && this.#producer.isIdle && (this.#consumer?.isQuiet ?? true);
  }

  startWork(): void {
    if (this.#phase !== "stopped") return;
    this.#phase = "working";
    this.#ending.cancel();
    this.#metadata.start();
    this.#producer.start();
    this.#consumer?.start();
    this.#planRestart();
  }

  hurry(): void {
    this.startWork();
    this.#phase = "hurrying";
    this.#restart.cancel();
    let unconfirmed = this.#context.workload.settings.partitions;
    const serve = (): void => {
      if (this.#phase === "hurrying") this.answered += 1;
      this.#phase = "served";
    };
    const consumer = this.#consumer;
    if (consumer !== null) consumer.onCaughtUp = null;
    this.#producer.finish(() => {
      unconfirmed -= 1;
      if (unconfirmed > 0) return;
      if (consumer === null) serve();
      else consumer.onCaughtUp = serve;
    });
  }

  stopWork(): void {
    if (this.#phase === "stopped") return;
    const isFinalReader = this.isServed && this.#context.place.index === 0;
    this.#phase = "stopped";
    this.#restart.cancel();
    this.#producer.stop();
    if (this.#consumer !== null) this.#consumer.onCaughtUp = null;
    this.#consumer?.stop(true);
    if (isFinalReader) this.#readAll();
    this.#endWhenQuiet();
  }

  removeData(): void {
    const { place, topic: name, group } = this.#context;
    if (place.index > 0) return;
    const timeoutMs = 1_000;
    const target = { board: this.#metadata.controller ?? this.#metadata.anyBoard, parkedMs: timeoutMs };
    this.#administration.ask(target, "deleteTopics", { names: [name], topics: [{ name }], timeoutMs }, () => undefined);
    this.#administration.ask(target, "deleteGroups", { groupIds: [group] }, () => undefined);
  }

  #readAll(): void {
    const { place, workload } = this.#context;
    const recorder = new LogRecorder(`${this.name}.final`, place.record);
    this.#unread = workload.settings.partitions;
    this.#producer.finish((partition, lastOffset) => {
      const onFetched = (): void => {
        const { startOffset, fetchOffset: endOffset } = reader;
        if (endOffset <= lastOffset) return;
        reader.stop();
        this.#unread -= 1;
        place.note({ atUs: place.queue.nowUs, kind: "readToEnd", partition, startOffset, endOffset });
      };
      const reading = { partition, offset: 0, leaderEpoch: -1, onFetched };
      const reader = new Reader(this.#context, this.#metadata, recorder, reading);
      reader.start();
    });
  }

  /** Open sends and the final read still need the leaders. */
  #endWhenQuiet(): void {
    if (this.isQuiet) this.#metadata.stop();
    else this.#ending.set(100_000, () => this.#endWhenQuiet());
  }

  /** A consumer's process ends, with or without leaving the group, and a new one starts. */
  #planRestart(): void {
    const { place, workload } = this.#context;
    const everyMs = workload.settings.variety?.restartEveryMs ?? null;
    if (everyMs === null || this.#consumer === null) return;
    this.#restart.set(1_000 * place.random.between(1, 2 * everyMs), () => {
      this.#consumer?.restart(place.random.chance(1, 2), 1_000 * place.random.between(50, 1_000));
      this.#planRestart();
    });
  }
}

function drawVersions(random: Random): ReadonlyMap<ApiName, number> {
  const draw = (name: ApiName): number => random.between(oldestVersions[name] ?? apis[name].first, apis[name].last + 1);
  return new Map(apiNames.map((name) => [name, draw(name)]));
}
