/**
 * Stand-ins for boards, for tests of clients. They share one state instead of replicating it, and the test decides which
 * one leads.
 */

import { startBroker } from "../../device/broker/embedded-broker.ts";
import { createMachineHost, type MachineHost } from "../../device/machine/host.ts";
import { encodeCommand } from "../../device/machine/log-command.ts";
import { createMachines } from "../../device/machine/machines.ts";
import { Connection } from "../../device/mqtt/connection.ts";
import type { AnyRequest, BoardStatus } from "../../device/transport/envelope.ts";
import type { Outcome, Reply } from "../../device/transport/protocol.ts";
import { encodeReplies } from "../../device/transport/replies.fixture.ts";
import { decodeRequests } from "../../device/transport/request-codec.ts";
import { encodeStatus } from "../../device/transport/status-codec.ts";
import { parseTopic, topicsOf } from "../../device/transport/topics.ts";

/** The state machines that all stand-ins share. */
class SharedState {
  readonly #machines: MachineHost = createMachineHost({ machines: createMachines });
  #index = 0;
  term = 0;

  answer(request: AnyRequest): Outcome {
    switch (request.type) {
      case "register":
        return this.#apply(encodeCommand({ kind: "register", client: request.client, timeMs: 0 }));
      case "command": {
        const { client, session, firstPending, machine, command } = request;
        const wrong = this.#machines.check(machine, command);
        if (wrong !== null) return { kind: "refused", error: wrong };
        const timeMs = 0;
        const number = request.request;
        const entry = {
          kind: "command",
          client,
          session,
          request: number,
          firstPending,
          machine,
          command,
          timeMs,
        } as const;
        return this.#apply(encodeCommand(entry));
      }
      case "query": {
        const result = this.#machines.query(request.machine, request.query, request.client);
        return result.ok ? { kind: "ok", value: result.value } : { kind: "refused", error: result.error };
      }
      case "transfer":
      case "changeMembers":
        return { kind: "ok", value: true };
      default:
        return { kind: "refused", error: "This request must be sent to one board." };
    }
  }

  get commitIndex(): number {
    return this.#index;
  }

  #apply(data: string): Outcome {
    this.#index += 1;
    return this.#machines.apply(this.#index, data).outcome;
  }
}

/** A stand-in for one board. */
class StandInBoard {
  readonly name: string;
  readonly #cluster: string;
  readonly #state: SharedState;
  readonly #connections: readonly Connection[];
  /** Resolves when all its connections are up. */
  readonly ready: Promise<void>;
  #onUp: () => void = () => undefined;
  #seq = 0;
  #isLeader = false;
  /** The types of requests that it replies to; `null`: all. It executes the others without a reply. */
  answersOnly: readonly AnyRequest["type"][] | null = null;
  ignoresRequests = false;
  requestsReceived = 0;
  /** Payloads that held the received requests. */
  payloadsReceived = 0;

  constructor(cluster: string, name: string, urls: readonly string[], state: SharedState) {
    this.name = name;
    this.#cluster = cluster;
    this.#state = state;
    this.#connections = urls.map((url) => {
      const connection: Connection = new Connection({
        url,
        name,
        keys: null,
        handlers: {
          up: () => this.#onUp(),
          down: () => undefined,
          message: (topic, payload) => this.#receive(topic, payload.toString(), connection),
        },
      });
      connection.subscribe(topicsOf(cluster).allRequests);
      connection.subscribe(topicsOf(cluster).boardRequests(name));
      return connection;
    });
    this.ready = new Promise((resolve) => {
      this.#onUp = () => this.#connections.every(({ isUp }) => isUp) && resolve();
    });
  }

  /** Becomes the leader of a new term, and publishes its status. */
  lead(): void {
    this.#isLeader = true;
    this.#state.term += 1;
    this.publishStatus();
  }

  follow(): void {
    this.#isLeader = false;
    this.publishStatus();
  }

  /** Ignores requests from now on, like a killed board. */
  stop(): void {
    this.ignoresRequests = true;
    this.#isLeader = false;
  }

  publishStatus(): void {
    this.#seq += 1;
    const payload = encodeStatus({
      from: this.name,
      boot: 1,
      connection: 1,
      seq: this.#seq,
      online: true,
      status: this.#status(),
    });
    for (const connection of this.#connections)
      connection.publish(topicsOf(this.#cluster).status(this.name), payload, true);
  }

  async close(): Promise<void> {
    await Promise.all(this.#connections.map((connection) => connection.close()));
  }

  #receive(topic: string, payload: string, connection: Connection): void {
    const parsed = parseTopic(this.#cluster, topic);
    if (this.ignoresRequests || (parsed?.kind !== "request" && parsed?.kind !== "boardRequest")) return;
    const decoded = decodeRequests(payload, parsed);
    if (!decoded.ok) throw new Error(`The client sent an invalid payload: ${decoded.detail}`);
    const { requests } = decoded.value;
    this.payloadsReceived += 1;
    this.requestsReceived += requests.length;
    const replies = requests.flatMap((request): readonly Reply[] => {
      const outcome = parsed.kind === "boardRequest" ? this.#answerAsBoard(request) : this.#answer(request);
      const isAnswered = this.answersOnly === null || this.answersOnly.includes(request.type);
      return isAnswered ? [{ client: parsed.client, request: request.request, outcome }] : [];
    });
    if (replies.length === 0) return;
    this.#seq += 1;
    connection.publish(
      topicsOf(this.#cluster).reply(parsed.client),
      encodeReplies({ from: this.name, boot: 1, seq: this.#seq, replies }),
    );
  }

  #answer(request: AnyRequest): Outcome {
    return this.#isLeader ? this.#state.answer(request) : { kind: "retry", error: "It does not lead.", leader: null };
  }

  #answerAsBoard(request: AnyRequest): Outcome {
    if (request.type === "status") return { kind: "ok", value: this.#status() };
    return { kind: "ok", value: { records: [], last: 0 } };
  }

  #status(): BoardStatus {
    return {
      member: this.name,
      role: this.#isLeader ? "leader" : "follower",
      term: this.#state.term,
      leader: this.#isLeader ? this.name : null,
      commitIndex: this.#state.commitIndex,
      appliedIndex: this.#state.commitIndex,
      lastIndex: this.#state.commitIndex,
      voters: [this.name],
      learners: [],
      version: "0.7.0",
      carrier: null,
    };
  }
}

/** Running stand-ins, and the URLs of their brokers. */
export type StandIns = {
  readonly cluster: string;
  readonly urls: readonly string[];
  readonly boards: readonly StandInBoard[];
  close(): Promise<void>;
};

/** Starts stand-ins on running brokers. The first one leads. */
async function standInsOn(cluster: string, names: readonly string[], urls: readonly string[]): Promise<StandIns> {
  const state = new SharedState();
  const boards = names.map((name) => new StandInBoard(cluster, name, urls, state));
  await Promise.all(boards.map((board) => board.ready));
  for (const board of boards.slice(1)) board.follow();
  boards[0]?.lead();
  return {
    cluster,
    urls,
    boards,
    async close() {
      await Promise.all(boards.map((board) => board.close()));
    },
  };
}

/** Starts brokers in this process, and stand-ins that are connected to all of them. The first one leads. */
export async function startStandIns(
  names: readonly string[],
  brokers = 1,
): Promise<StandIns & { stopBroker(at: number): Promise<void> }> {
  const cluster = "bench";
  const place = { host: "127.0.0.1", port: 0, webSocketPort: null, keys: null, cluster, boards: names };
  const running = await Promise.all(
    Array.from({ length: brokers }, (_, at) => startBroker({ ...place, name: `broker-${at}` })),
  );
  const urls = running.map(({ port }) => `mqtt://127.0.0.1:${port}`);
  const standIns = await standInsOn(cluster, names, urls);
  return {
    ...standIns,
    stopBroker: async (at) => running[at]?.close(),
    async close() {
      await standIns.close();
      await Promise.all(running.map((broker) => broker.close()));
    },
  };
}
