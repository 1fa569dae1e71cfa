/**
 * The event log of a running cluster. Its metadata comes from Raft's leader over MQTT, since Kafka's messages lack the
 * boards' names and the ELR. Everything else goes through the boards' ports.
 */

import { setTimeout as pause } from "node:timers/promises";
import { errors, type RequestInput, type ResponseBody } from "../../../../device/gateway/kafka/codec/index.ts";
import { type Json, listOr } from "../../../../device/json.ts";
import {
  type BoardNumber,
  type Partition,
  type Topic,
  TopicsMachine,
  type TopicsView,
} from "../../../../device/machine/topics/index.ts";
import { type ConnectedClient, DefiniteError, IndefiniteError } from "../../../../device/mqtt/client.ts";
import { localNetworkAdvice } from "../../../../device/mqtt/system-advice.ts";
import { metadataQuestion } from "../../../../device/removal/index.ts";
import { clientCommand } from "../../../base/advice.ts";
import { type Address, addressText, type Directory, NoAnswer, type Ports } from "./ports.ts";

/** The metadata. It is outdated if no leader has answered, and it is only one board's copy. */
export type Metadata = { readonly view: TopicsView; readonly isOutdated: boolean };

/** The offsets of a partition that consumers can read: from `start` to just below `highWatermark`. */
export type Range = { readonly start: number; readonly highWatermark: number };

/** The ranges of the partitions whose leader has answered, with the metadata that names those leaders. */
export type Ranges = Metadata & { readonly ranges: ReadonlyMap<Partition, Range> };

/** A group, as its coordinator reports it. */
export type Group = ResponseBody<"describeGroups">["groups"][number] & {
  readonly committed: ResponseBody<"offsetFetch">["topics"];
};

type Wanted = RequestInput<"listOffsets">["topics"];
type Attempt<Result> = { readonly result: Result; readonly isFinal: boolean };
type Refusal = { readonly error: number; readonly message: string | null };

/** A first attempt ends soon, since its board may just have been cut off. Each further one may take twice as long. */
const firstAttemptMs = 1_000;
const pauseMs = 200;

const timestamps = { start: -2, end: -1 };

/** `timeoutMs` limits each step of a method. A method that fails throws a `DefiniteError` or an `IndefiniteError`. */
export class EventLog {
  readonly #client: ConnectedClient;
  readonly #ports: Ports;
  readonly #timeoutMs: number;

  constructor(client: ConnectedClient, ports: Ports, timeoutMs: number) {
    this.#client = client;
    this.#ports = ports;
    this.#timeoutMs = timeoutMs;
  }

  async metadata(): Promise<Metadata> {
    const current = await this.#client.submit({ kind: "query", ...metadataQuestion, mode: "linearizable" });
    const items = current.type === "ok" ? current.result : await this.#askAnyBoard(current.error);
    const view = new TopicsMachine();
    for (const item of listOr(items)) view.restore(item);
    return { view, isOutdated: current.type !== "ok" };
  }

  /** Asks the leaders of these topics. If one does not answer, it reads the metadata again, which may name the next. */
  ranges(names: readonly string[]): Promise<Ranges> {
    return this.#repeat(async (withinMs) => {
      const metadata = await this.metadata();
      const topics = metadata.isOutdated ? [] : names.flatMap((name) => metadata.view.topicNamed(name) ?? []);
      const led = topics.flatMap(({ partitions }) => partitions).filter(({ leader }) => leader !== null);
      const ranges = led.length === 0 ? new Map() : await this.#askLeaders(topics, withinMs);
      return { result: { ...metadata, ranges }, isFinal: ranges.size === led.length };
    });
  }

  create(topic: RequestInput<"createTopics">["topics"][number]): Promise<void> {
    const timeoutMs = this.#timeoutMs;
    return this.#change("created", (to) =>
      this.#ports.ask(to, "createTopics", { topics: [topic], timeoutMs }, timeoutMs),
    );
  }

  delete(name: string): Promise<void> {
    const timeoutMs = this.#timeoutMs;
    const request = { topics: [{ name }], timeoutMs };
    return this.#change("deleted", (to) => this.#ports.ask(to, "deleteTopics", request, timeoutMs));
  }

  groups(): Promise<ResponseBody<"listGroups">["groups"]> {
    return this.#withDirectory(async ({ coordinator }, withinMs) => {
      const { error, groups } = await this.#ports.ask(coordinator, "listGroups", {}, withinMs);
      // A board that no longer coordinates returns an empty list, and no error.
      if (groups.length === 0) await this.#describeGroup(coordinator, "", withinMs);
      if (error !== errors.none) throw notCoordinator(coordinator);
      return groups;
    });
  }

  group(groupId: string): Promise<Group> {
    return this.#withDirectory(async ({ coordinator }, withinMs) => {
      const group = await this.#describeGroup(coordinator, groupId, withinMs);
      const request = { groups: [{ groupId, topics: null }] };
      const [offsets] = (await this.#ports.ask(coordinator, "offsetFetch", request, withinMs)).groups;
      if (offsets?.error !== errors.none) throw notCoordinator(coordinator);
      return { ...group, committed: offsets.topics };
    });
  }

  /** Only the leader receives the calls of clients, so each board that has a status is asked by its name. */
  #askAnyBoard(reason: string): Promise<Json> {
    const boards = new Set<string>();
    const stopListening = this.#client.onStatus(({ from }) => boards.add(from));
    stopListening();
    const ask = { type: "query", ...metadataQuestion, mode: "stale" } as const;
    return Promise.any(Array.from(boards, (board) => this.#client.inquire({ board, ask }))).catch(() => {
      throw new DefiniteError(`The topics could not be read: ${reason}`);
    });
  }

  async #describeGroup(coordinator: Address, id: string, withinMs: number): Promise<Omit<Group, "committed">> {
    const [group] = (await this.#ports.ask(coordinator, "describeGroups", { groupIds: [id] }, withinMs)).groups;
    if (group?.error !== errors.none) throw notCoordinator(coordinator);
    return group;
  }

  async #askLeaders(topics: readonly Topic[], withinMs: number): Promise<Ranges["ranges"]> {
    const ranges = new Map<Partition, Range>();
    const directory = await this.#ports.directory(withinMs).catch(ignoreNoAnswer);
    const answers = Array.from(directory?.addresses ?? [], async ([board, address]) => {
      const offsetsAt = (timestamp: number) => this.#askLeader(address, ledBy(board, topics, timestamp), withinMs);
      const [starts, ends] = await Promise.all([offsetsAt(timestamps.start), offsetsAt(timestamps.end)]);
      for (const { name, partitions } of topics) {
        for (const [number, partition] of partitions.entries()) {
          const [start, highWatermark] = [starts.get(`${name}/${number}`), ends.get(`${name}/${number}`)];
          if (start !== undefined && highWatermark !== undefined) ranges.set(partition, { start, highWatermark });
        }
      }
    });
    await Promise.all(answers);
    return ranges;
  }

  /** The offsets that the board reports, by `topic/partition`. */
  async #askLeader(address: Address, topics: Wanted, withinMs: number): Promise<ReadonlyMap<string, number>> {
    if (topics.length === 0) return new Map();
    const response = await this.#ports.ask(address, "listOffsets", { topics }, withinMs).catch(ignoreNoAnswer);
    return new Map(
      response?.topics.flatMap(({ name, partitions }) =>
        partitions
          .filter(({ error }) => error === errors.none)
          .map((each) => [`${name}/${each.partition}`, each.offset]),
      ),
    );
  }

  /** Sends a change only once: a repetition could not distinguish its own effect from another client's. */
  async #change(done: string, send: (to: Address) => Promise<{ readonly topics: readonly Refusal[] }>): Promise<void> {
    const { board } = await this.#withDirectory(async (directory) => directory);
    const [result] = (await send(board).catch(ignoreNoAnswer))?.topics ?? [];
    if (result === undefined || result.error === errors.requestTimedOut) {
      throw new IndefiniteError(
        `The topic may have been ${done}: ${addressText(board)} has not confirmed it in time. Check with "${clientCommand("topics")}".`,
      );
    }
    if (result.error !== errors.none) throw new DefiniteError(`The topic was not ${done}. ${result.message ?? ""}`);
  }

  async #withDirectory<Result>(use: (directory: Directory, withinMs: number) => Promise<Result>): Promise<Result> {
    const outcome = await this.#repeat<Result | NoAnswer>(async (withinMs) => {
      try {
        return { result: await use(await this.#ports.directory(withinMs), withinMs), isFinal: true };
      } catch (error) {
        if (error instanceof NoAnswer) return { result: error, isFinal: false };
        throw error;
      }
    });
    if (!(outcome instanceof NoAnswer)) return outcome;
    throw new DefiniteError(
      `No board serves Kafka clients now: ${outcome.message}. Check with "${clientCommand("status")}". If the boards are only slow, raise --timeout.${localNetworkAdvice(outcome.message)}`,
    );
  }

  /** Repeats an attempt until its result is final or the timeout has passed, and returns the last result. */
  async #repeat<Result>(attempt: (withinMs: number) => Promise<Attempt<Result>>): Promise<Result> {
    const endMs = performance.now() + this.#timeoutMs;
    for (let withinMs = firstAttemptMs; ; withinMs *= 2) {
      const { result, isFinal } = await attempt(Math.min(withinMs, endMs - performance.now()));
      if (isFinal || endMs - performance.now() < 2 * pauseMs) return result;
      await pause(pauseMs);
    }
  }
}

/** With the leader's epoch, a deposed leader returns an error instead of an old offset. */
function ledBy(board: BoardNumber, topics: readonly Topic[], timestamp: number): Wanted {
  return topics.flatMap(({ name, partitions: all }) => {
    const partitions = all.flatMap(({ leader, leaderEpoch }, partition) =>
      leader === board ? [{ partition, currentLeaderEpoch: leaderEpoch, timestamp }] : [],
    );
    return partitions.length === 0 ? [] : [{ name, partitions }];
  });
}

function notCoordinator(address: Address): NoAnswer {
  return new NoAnswer(`${addressText(address)} does not coordinate the groups`);
}

function ignoreNoAnswer(error: unknown): null {
  if (error instanceof NoAnswer) return null;
  throw error;
}
