/** Three boards with the cache's gateway in virtual time: one log without consensus, and cables that a test can cut. */

import { CacheMachine } from "../../machine/cache/index.ts";
import { createMachineHost, type MachineHost } from "../../machine/host.ts";
import { formatOf } from "../../machine/labels.ts";
import { encodeCommand, type LogCommand } from "../../machine/log-command.ts";
import { createMachines } from "../../machine/machines.ts";
import { refusalOf } from "../../machine/refusal.ts";
import { Tree } from "../../machine/tree/index.ts";
import { createRandom } from "../../random.ts";
import type { Outcome, Request } from "../../transport/protocol.ts";
import type { Gateway, GatewayHost, HttpGet, HttpResult } from "../gateway.ts";
import { candidatesIn } from "./leader/election.ts";
import { createGateway } from "./protocol.ts";
import { bytesOf, encodeRequest, type Reply, ReplyParser } from "./resp/index.ts";
import { type CacheSettings, cacheDefaults } from "./settings.ts";

/** A board. While it is cut off, it exchanges nothing with the others, but its clients reach it. */
export type TestBoard = {
  readonly name: string;
  readonly machines: MachineHost;
  gateway: Gateway;
  applied: number;
  isCut: boolean;
  /** Whether it applies nothing, although it is connected. */
  isStuck: boolean;
  clockOffsetMs: number;
};

/** A connection, and what it has received. */
export type TestClient = {
  readonly replies: Reply[];
  isClosed: boolean;
  /** Sends commands at once, without letting time pass. Words are separated by spaces. */
  send(...commands: readonly (string | readonly string[])[]): void;
  /** Shuts down the sending side. */
  end(): void;
  /** Resets the connection. */
  reset(): void;
  /** Sends commands, lets time pass until all are answered, and returns the last reply. */
  call(...commands: readonly (string | readonly string[])[]): Reply | undefined;
};

const addresses = ["a", "b", "c"].map((board) => ({ board, host: `${board}.test`, port: 6_379 }));

/** The boards `a`, `b` and `c`. */
export class TestCluster {
  nowUs = 1_000_000;
  quotaBytes = Number.POSITIVE_INFINITY;
  /** The memory of the boards that are restarted from now on. */
  memoryBytes = Number.POSITIVE_INFINITY;
  /** How many steps a board may take in one turn. */
  stepsPerTurn = Number.POSITIVE_INFINITY;
  /** Why the cache cannot be used: a member must be updated. */
  obstacle: string | null = null;
  /** The newest format that all members read. */
  membersFormat = 5;
  /** What the boards that are restarted from now on have for scripts. */
  scripting: Pick<GatewayHost, "sha1" | "startThread"> = {};
  /** Sees each request to the cluster, and returns `false` to lose it. */
  intercept: (request: Request) => boolean = () => true;
  /** Called before each turn of any board. */
  onTurn: () => void = () => undefined;
  readonly log: string[] = [];
  readonly warnings: string[] = [];
  readonly gets: (HttpGet & { readonly board: TestBoard })[] = [];
  readonly a: TestBoard;
  readonly b: TestBoard;
  readonly c: TestBoard;
  readonly #settings: CacheSettings;
  /** The machines of Raft's leader. */
  readonly #machines = createMachineHost({ machines: createMachines });
  readonly #clients = new Map<number, TestClient & { readonly parser: ReplyParser }>();
  readonly #reportedUs = new Map<number, number>();
  #boots = 0;
  #steps = 0;

  constructor(settings: Partial<CacheSettings> = {}) {
    this.#settings = { ...cacheDefaults, ...settings };
    this.a = this.#createBoard("a");
    this.b = this.#createBoard("b");
    this.c = this.#createBoard("c");
  }

  /** The state of the log. */
  get cache(): CacheMachine {
    const cache = this.#machines.machines.get("cache");
    if (cache instanceof CacheMachine) return cache;
    throw new Error("There is no cache.");
  }

  /** The candidates in the log, the leader first. */
  get candidates(): ReturnType<typeof candidatesIn> {
    const tree = this.#machines.machines.get("tree");
    return tree instanceof Tree ? candidatesIn(tree) : [];
  }

  connect(board: TestBoard = this.a): TestClient {
    const id = this.#clients.size + 1;
    const client: TestClient & { readonly parser: ReplyParser } = {
      replies: [],
      isClosed: false,
      parser: new ReplyParser(),
      send: (...commands) => {
        for (const each of commands) {
          board.gateway.receive(id, encodeRequest(typeof each === "string" ? each.split(" ") : each), this.nowUs);
        }
        this.settle();
      },
      end: () => board.gateway.ended?.(id, this.nowUs),
      reset: () => board.gateway.disconnected(id),
      call: (...commands) => {
        const wanted = client.replies.length + commands.length;
        client.send(...commands);
        for (let turn = 0; turn < 1_000 && client.replies.length < wanted && !client.isClosed; turn += 1) {
          this.pass(turn < 10 ? 1 : 10);
        }
        return client.replies[wanted - 1];
      },
    };
    this.#clients.set(id, client);
    board.gateway.connected(id, { address: "127.0.0.1", port: 40_000 + id, boards: addresses }, this.nowUs);
    return client;
  }

  /** Starts a board's gateway again, as after a crash. */
  restart(board: TestBoard, changes: Partial<CacheSettings> = {}): void {
    board.gateway = createGateway(
      this.#hostOf(board.name, board.machines, () => board),
      { ...this.#settings, ...changes },
    );
  }

  /** Lets a board that is cut off catch up by a snapshot, and heals it. */
  healBySnapshot(board: TestBoard): void {
    const restore = board.machines.restore();
    for (const part of { [Symbol.iterator]: () => this.#machines.snapshot(64_000) }) restore(part);
    board.applied = this.log.length;
    board.isCut = false;
    board.gateway.restored();
    this.settle();
  }

  /** Ends the oldest request to the origin. A string is the body. */
  answerGet(result: string | Exclude<HttpResult["kind"], "ok">): void {
    const get = this.gets.shift();
    if (get === undefined) throw new Error("No board has asked the origin.");
    const { id, board } = get;
    if (result === "missing") board.gateway.fetched?.({ id, kind: result }, this.nowUs);
    else if (result === "failed") board.gateway.fetched?.({ id, kind: result, reason: "no answer" }, this.nowUs);
    else board.gateway.fetched?.({ id, kind: "ok", body: bytesOf(result) }, this.nowUs);
    this.settle();
  }

  /** Executes steps in the tree, as any other client can. */
  changeTree(...steps: readonly { readonly [key: string]: string | number | boolean }[]): void {
    this.#append({ kind: "register", client: "other", timeMs: 0 });
    const numbers = { session: this.log.length, request: 1, firstPending: 1 };
    this.#append({ kind: "command", client: "other", ...numbers, machine: "tree", command: { steps }, timeMs: 0 });
    this.settle();
  }

  /** Advances time, and expires sessions as Raft's leader does. */
  pass(ms: number): void {
    for (const endUs = this.nowUs + 1_000 * ms; this.nowUs < endUs; ) {
      this.nowUs = Math.min(endUs, this.nowUs + 10_000);
      const expire: number[] = [];
      for (const [session, timeoutMs] of this.#machines.machines.get("tree")?.upkeep?.timeouts() ?? []) {
        this.#reportedUs.set(session, this.#reportedUs.get(session) ?? this.nowUs);
        if (this.nowUs - (this.#reportedUs.get(session) ?? 0) > 1_000 * timeoutMs) expire.push(session);
      }
      if (expire.length > 0)
        this.#append({ kind: "upkeep", machine: "tree", command: { expire, remove: [] }, timeMs: 0 });
      this.settle();
    }
  }

  /** Gives the boards turns until they exchange nothing further. */
  settle(): void {
    for (let isBusy = true; isBusy; )
      isBusy = [this.a, this.b, this.c].map((board) => this.#turn(board)).includes(true);
  }

  #turn(board: TestBoard): boolean {
    const { gateway } = board;
    this.onTurn();
    this.#steps = 0;
    while (!board.isCut && !board.isStuck && board.applied < this.log.length) {
      board.applied += 1;
      gateway.applied(board.applied, board.machines.apply(board.applied, this.log[board.applied - 1] ?? ""));
    }
    if (this.nowUs >= gateway.nextWakeUs()) gateway.wake(this.nowUs);
    const { send, close, requests, messages = [], gets = [] } = gateway.drain(this.nowUs);
    for (const { connection, bytes } of send) {
      const client = this.#clients.get(connection);
      for (const reply of client?.parser.add(bytes) ?? []) client?.replies.push(reply);
    }
    for (const id of close) {
      Object.assign(this.#clients.get(id) ?? {}, { isClosed: true });
      gateway.disconnected(id);
    }
    this.gets.push(...gets.map((get) => ({ ...get, board })));
    if (board.isCut) return false;
    for (const message of messages) {
      const to = [this.a, this.b, this.c].find(({ name, isCut }) => name === message.to && !isCut);
      to?.gateway.message?.(board.name, message, this.nowUs);
    }
    for (const request of requests.filter(this.intercept)) {
      gateway.reply({ client: request.client, request: request.request, outcome: this.handle(request) }, this.nowUs);
    }
    return requests.length + messages.length > 0;
  }

  /** Does what Raft's leader does with a request. */
  handle(request: Request): Outcome {
    const timeMs = Math.floor(this.nowUs / 1_000);
    if (request.type === "register") return this.#append({ kind: "register", client: request.client, timeMs });
    if (request.type === "query") {
      const active = this.#machines.machines.get("tree")?.upkeep?.activeIn(request.query, request.client);
      for (const session of active ?? []) this.#reportedUs.set(session, this.nowUs);
      const result = this.#machines.query(request.machine, request.query, request.client);
      return result.ok ? { kind: "ok", value: result.value } : { kind: "refused", error: result.error };
    }
    const error = this.#machines.check(request.machine, request.command);
    if (error !== null) return { kind: "refused", error };
    const entry = { ...request, kind: "command", timeMs } as const;
    const fitted = this.#machines.fit(
      entry.machine,
      entry.command,
      Math.max(0, this.quotaBytes - this.#machines.sizeBytes()),
    );
    return this.#append(fitted === null ? refusalOf(entry, "full") : { ...entry, command: fitted.command });
  }

  #append(command: LogCommand): Outcome {
    this.onTurn();
    const data = encodeCommand(command);
    return this.#machines.apply(this.log.push(data), data).outcome;
  }

  #createBoard(name: string): TestBoard {
    const machines = createMachineHost({ machines: createMachines });
    const gateway = createGateway(
      this.#hostOf(name, machines, () => board),
      this.#settings,
    );
    const board: TestBoard = { name, machines, gateway, applied: 0, isCut: false, isStuck: false, clockOffsetMs: 0 };
    return board;
  }

  #hostOf(name: string, machines: MachineHost, board: () => TestBoard): GatewayHost {
    this.#boots += 1;
    return {
      name: `${name}.redis.${this.#boots}`,
      board: name,
      machine: (machine) => machines.machines.get(machine),
      whyNotUsable: (machine, command = null) =>
        this.obstacle ?? (formatOf(machine, command) > this.membersFormat ? "c needs an update" : null),
      membersFormat: () => this.membersFormat,
      ...this.scripting,
      standing: () => "follower",
      cluster: () => ({
        voters: 3,
        stateBytes: machines.sizeBytes(),
        quotaBytes: this.quotaBytes,
        electionTimeoutMaxUs: 600_000,
      }),
      memoryBytes: this.memoryBytes,
      wallMs: () => 1_700_000_000_000 + Math.floor(this.nowUs / 1_000) + board().clockOffsetMs,
      random: createRandom(`${name} ${this.#boots}`),
      createSecret: () => "",
      isCongested: () => false,
      hasTime: () => {
        this.#steps += 1;
        return this.#steps <= this.stepsPerTurn;
      },
      figures: () => ({ uptimeMs: 0, openFiles: null, openFilesMax: null, diskBytes: 0, members: null }),
      warn: (message) => this.warnings.push(message),
    };
  }
}
