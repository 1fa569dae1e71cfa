/** A cluster without consensus: one log, and boards with gateways that apply it at once or when a test lets them. */

import { createMachineHost, type MachineHost } from "../../machine/host.ts";
import { encodeCommand, type LogCommand } from "../../machine/log-command.ts";
import { createMachines } from "../../machine/machines.ts";
import { Tree } from "../../machine/tree/index.ts";
import { createRandom } from "../../random.ts";
import type { Outcome, Request } from "../../transport/protocol.ts";
import { decodeUtf8, encodeUtf8 } from "../../utf8.ts";
import type { PortEffects } from "../gateway.ts";
import {
  type Asked,
  decodeConnected,
  decodeMessage,
  encodeConnect,
  encodeRequest,
  type Message,
  type Session,
} from "./client-codec.ts";
import { FrameBuffer } from "./frames.ts";
import { ZooKeeperGateway } from "./gateway.ts";
import type { GatewayRules } from "./rules.ts";
import type { GatewaySettings } from "./settings.ts";

type FixtureBoard = {
  readonly host: MachineHost;
  readonly gateway: ZooKeeperGateway;
  applied: number;
  isBehind: boolean;
};

type TestClusterSettings = {
  readonly boards?: readonly string[];
  readonly rules?: GatewayRules;
  readonly linearizableReads?: boolean;
  readonly isCongested?: GatewaySettings["isCongested"];
  readonly hasTime?: () => boolean;
};

/** The boards `a`, `b` and so on. The log and the leader are always available, unless a test changes that. */
export class TestCluster {
  nowUs = 1_000_000;
  /** While `false`, requests to the leader are lost. */
  hasLeader = true;
  /** While `false`, commands to the leader are lost. */
  answersCommands = true;
  /** While `false`, queries to the leader are lost, including reports of active sessions. */
  answersQueries = true;
  /** The number of queries that the gateways have sent. */
  queries = 0;
  readonly log: string[] = [];
  /** Executes the effects of the gateway on `a` for clients with sockets. */
  port: { execute(effects: PortEffects): void } | null = null;
  readonly #boards = new Map<string, FixtureBoard>();
  readonly #clients = new Map<number, TestClient>();

  constructor({
    boards = ["a"],
    rules,
    linearizableReads = false,
    isCongested,
    hasTime = () => true,
  }: TestClusterSettings = {}) {
    for (const name of boards) {
      const host = createMachineHost({ machines: createMachines });
      let passwords = 0;
      const gateway = new ZooKeeperGateway({
        name: `${name}.zookeeper`,
        tree: () => treeOf(host),
        random: createRandom(name),
        createPassword: () => {
          passwords += 1;
          return `${name.charCodeAt(0).toString(16)}${passwords}`.padStart(32, "0");
        },
        standing: () => (name === boards[0] ? "leader" : "follower"),
        linearizableReads,
        hasTime,
        ...(rules === undefined ? {} : { rules }),
        ...(isCongested === undefined ? {} : { isCongested }),
      });
      this.#boards.set(name, { host, gateway, applied: 0, isBehind: false });
    }
  }

  tree(board = "a"): Tree {
    return treeOf(this.#board(board).host);
  }

  gateway(board = "a"): ZooKeeperGateway {
    return this.#board(board).gateway;
  }

  /** Connects a client. It gets a new session, unless it resumes the given one. */
  connect(board = "a", session: Session = noSession, lastZxid = 0): TestClient {
    const client = new TestClient(this, this.#clients.size + 1, board);
    this.#clients.set(client.id, client);
    this.gateway(board).connected(client.id, { address: "127.0.0.1", port: 40_000 + client.id }, this.nowUs);
    client.sendBytes(encodeConnect({ ...session, lastZxid }));
    return client;
  }

  /** Sends a command such as `stat`, and returns the answer. */
  askWord(word: string, board = "a"): string {
    const gateway = this.gateway(board);
    gateway.connected(0, { address: "127.0.0.1", port: 40_000 }, this.nowUs);
    gateway.receive(0, encodeUtf8(word), this.nowUs);
    return gateway
      .drain(this.nowUs)
      .send.map(({ bytes }) => decodeUtf8(bytes))
      .join("");
  }

  /** Makes a board stop applying the log, or catch up. */
  setBehind(board: string, isBehind: boolean): void {
    this.#board(board).isBehind = isBehind;
    this.settle();
  }

  /** Advances time in steps short enough for all timers. */
  pass(us: number): void {
    for (const endUs = this.nowUs + us; this.nowUs < endUs;) {
      this.nowUs = Math.min(endUs, this.nowUs + 10_000);
      this.settle();
    }
  }

  /** Appends an entry, and applies it on every board that is not behind. Returns the leader's outcome. */
  append(command: LogCommand): Outcome {
    this.log.push(encodeCommand(command));
    for (const board of this.#boards.values()) if (!board.isBehind && board !== this.#leader) this.#apply(board);
    return this.#apply(this.#leader);
  }

  /** Processes the effects of earlier inputs until none are left. */
  settle(): void {
    for (let hasChanged = true; hasChanged;) {
      hasChanged = false;
      for (const board of this.#boards.values()) {
        const { gateway } = board;
        if (!board.isBehind) this.#apply(board);
        if (this.nowUs >= gateway.nextWakeUs()) gateway.wake(this.nowUs);
        const { send, close, requests } = gateway.drain(this.nowUs);
        this.port?.execute({ send, close });
        for (const { connection, bytes } of send) this.#clients.get(connection)?.receive(bytes);
        for (const connection of close) this.#clients.get(connection)?.onClosed();
        for (const request of requests) this.#handle(board, request);
        hasChanged ||= requests.length > 0 && this.hasLeader;
      }
    }
  }

  get #leader(): FixtureBoard {
    return this.#board([...this.#boards.keys()][0] ?? "a");
  }

  #handle({ gateway }: FixtureBoard, request: Request): void {
    if (request.type === "query") this.queries += 1;
    if (!this.hasLeader || (request.type === "query" && !this.answersQueries)) return;
    if (request.type === "command" && !this.answersCommands) return;
    const { client, request: number } = request;
    const timeMs = Math.floor(this.nowUs / 1_000);
    const outcome = ((): Outcome => {
      switch (request.type) {
        case "register":
          return this.append({ kind: "register", client, timeMs });
        case "command":
          return this.append({ ...request, kind: "command", timeMs });
        case "query": {
          const result = this.#leader.host.query(request.machine, request.query, client);
          return result.ok ? { kind: "ok", value: result.value } : { kind: "refused", error: result.error };
        }
      }
    })();
    gateway.reply({ client, request: number, outcome }, this.nowUs);
  }

  /** Applies all entries that a board lacks, and returns the outcome of the last. */
  #apply(board: FixtureBoard): Outcome {
    let outcome: Outcome = { kind: "ok", value: null };
    for (; board.applied < this.log.length;) {
      const entry = this.log[board.applied] ?? "";
      board.applied += 1;
      const applied = board.host.apply(board.applied, entry);
      board.gateway.applied(board.applied, applied);
      outcome = applied.outcome;
    }
    return outcome;
  }

  #board(name: string): FixtureBoard {
    const board = this.#boards.get(name);
    if (board === undefined) throw new Error(`There is no board ${name}.`);
    return board;
  }
}

const noSession: Session = { timeoutMs: 10_000, session: 0, password: new Uint8Array(16) };

/** A client that records what it receives. */
export class TestClient {
  readonly id: number;
  session: Session | null = null;
  isClosed = false;
  /** All messages, in order. */
  readonly messages: Message[] = [];
  readonly #cluster: TestCluster;
  readonly #board: string;
  readonly #frames = new FrameBuffer(1_000_000);
  #xid = 0;

  constructor(cluster: TestCluster, id: number, board: string) {
    this.#cluster = cluster;
    this.id = id;
    this.#board = board;
  }

  sendBytes(bytes: Uint8Array): void {
    this.#cluster.gateway(this.#board).receive(this.id, bytes, this.#cluster.nowUs);
    this.#cluster.settle();
  }

  /** Sends a request. Returns its response, if there is one now. */
  ask(asked: Asked, xid = this.#nextXid()): Extract<Message, { readonly kind: "response" }> | undefined {
    this.sendBytes(encodeRequest(xid, asked));
    return this.responses.findLast((response) => response.xid === xid);
  }

  /** Sends a request and returns the error of its response; 0 for success. */
  errorOf(asked: Asked): number | undefined {
    return this.ask(asked)?.error;
  }

  disconnect(): void {
    this.#cluster.gateway(this.#board).disconnected(this.id);
    this.isClosed = true;
  }

  get responses() {
    return this.messages.filter((message) => message.kind === "response");
  }

  /** The events as text, such as `3 /a`. */
  get events(): readonly string[] {
    return this.messages.flatMap((message) => (message.kind === "event" ? [`${message.type} ${message.path}`] : []));
  }

  receive(bytes: Uint8Array): void {
    const received = this.#frames.add(bytes);
    if (received.kind !== "frames") throw new Error("The gateway sent a malformed frame.");
    for (const frame of received.frames) {
      if (this.session === null) this.session = decodeConnected(frame);
      else this.messages.push(decodeMessage(frame));
    }
  }

  onClosed(): void {
    this.isClosed = true;
  }

  #nextXid(): number {
    this.#xid += 1;
    return this.#xid;
  }
}

function treeOf(host: MachineHost): Tree {
  const tree = host.machines.get("tree");
  if (tree instanceof Tree) return tree;
  throw new Error("The host has no tree.");
}
