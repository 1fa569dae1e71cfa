/** The cache of a simulated bench: its gateways and their origin, the checks of both, and its events. */

import type { GatewayHost, HttpGet, HttpResult } from "../../../device/gateway/gateway.ts";
import { candidatesIn } from "../../../device/gateway/redis/leader/election.ts";
import type { CacheObserver } from "../../../device/gateway/redis/observer.ts";
import { createGateway, redis } from "../../../device/gateway/redis/protocol.ts";
import { bytesOf } from "../../../device/gateway/redis/resp/index.ts";
import type { CacheSettings } from "../../../device/gateway/redis/settings.ts";
import type { Json } from "../../../device/json.ts";
import { appendTo } from "../../../device/lists.ts";
import { type CacheEntry, CacheMachine } from "../../../device/machine/cache/index.ts";
import type { ApplyContext, MachineResult } from "../../../device/machine/machine.ts";
import { Tree } from "../../../device/machine/tree/index.ts";
import type { NodeName } from "../../../hardware/model.ts";
import type { ServiceGateway } from "../../cluster/board-ports.ts";
import type { SimBoard } from "../../cluster/sim-board.ts";
import type { BoardFault, ServicePart, ServiceWorld } from "../service.ts";
import { AttemptChecks } from "./attempt-checks.ts";
import type { CacheEvent } from "./events.ts";
import { ExpiryChecks, type Leading } from "./expiry-checks.ts";
import { LeaderChecks } from "./leader-checks.ts";
import { LogChecks } from "./log-checks.ts";
import type { CacheServiceRules } from "./rules.ts";
import { TimeServer } from "./time-server.ts";

/** The target of faults that means the cache's leader. */
export const cacheLeader = "cache-leader";

/** What only some seeds of a campaign have. */
export type Extras = {
  /** Whether the boards have trusted clocks. */
  readonly hasTimeServer?: boolean;
  /** Without it, Raft's leader never hands over to the cache's: an experiment may rely on their being apart. */
  readonly entriesPerRollCall?: number;
};

/** The cache of one world. */
export class SimCache implements ServicePart {
  readonly gateway: ServiceGateway;
  readonly log: LogChecks;
  readonly attempts = new AttemptChecks();
  readonly #world: ServiceWorld<CacheEvent>;
  readonly #settings: CacheSettings;
  readonly #rules: CacheServiceRules;
  readonly #expiry: ExpiryChecks;
  readonly #time: TimeServer | undefined;
  /** The checks of the latest token of each board, while its gateway believes that it leads. */
  readonly #leaders = new Map<NodeName, LeaderChecks>();
  /** The batch of each `SET` of the key `safe`, by its value. A repeated one may have several. */
  readonly #safeWrites = new Map<string, { readonly token: number; readonly batch: number }[]>();
  /** The last entry that any board has applied. */
  #index = 0;
  #latestLeader: NodeName | null = null;
  #originRequests = 0;
  #isAtRest = false;

  constructor(world: ServiceWorld<CacheEvent>, settings: CacheSettings, rules: CacheServiceRules, campaign?: Extras) {
    const time = campaign?.hasTimeServer ? new TimeServer(world) : undefined;
    this.#time = time;
    this.#world = world;
    this.#settings = settings;
    this.#rules = rules;
    this.log = new LogChecks(world);
    this.#expiry = new ExpiryChecks(world);
    this.gateway = {
      protocol: redis.name,
      create: (host) =>
        createGateway(
          {
            ...host,
            requestHandover: (...request) => {
              if (!this.#isAtRest) host.requestHandover?.(...request);
            },
            ...(time && { trustedMs: time.read }),
          },
          settings,
          {
            rules: rules.gateway,
            entriesPerRollCall: campaign?.entriesPerRollCall ?? Number.POSITIVE_INFINITY,
            observer: this.#observerOf(host),
          },
        ),
      get: (request, done) => this.#answerAsOrigin(request, done),
    };
  }

  createMachine(): CacheMachine {
    return new WatchedMachine(this.#rules.machine);
  }

  applied(board: SimBoard, index: number): void {
    const machines = board.replica?.machines?.machines;
    const [machine, tree] = [machines?.get("cache"), machines?.get("tree")];
    if (!(machine instanceof WatchedMachine) || !(tree instanceof Tree)) return;
    if (machine.isNew) this.log.restored(board.name, index, machine);
    machine.isNew = false;
    if (index <= this.#index) return;
    this.#index = index;
    const { emit, queue } = this.#world;
    const entry = machine.accepted?.index === index ? machine.accepted.entry : null;
    if (entry !== null) {
      this.log.applied(board.name, index, entry, machine);
      this.#time?.applied(entry);
    }
    if (tree.latest.index !== index) return;
    const [first] = candidatesIn(tree);
    if (first?.token === this.log.leader?.token) return;
    const leader = first === undefined ? null : { board: first.board, token: first.token };
    this.log.leaderChanged(index, leader);
    this.#time?.leaderChanged();
    this.#latestLeader = leader?.board ?? this.#latestLeader;
    emit?.({ atUs: queue.nowUs, kind: "cacheLeader", index, leader });
  }

  faulted(_board: SimBoard, fault: BoardFault): void {
    if (fault.kind !== "drift") return;
    this.#expiry.drifted(fault.driftPpm);
    // As on a real board, a clock with a simulated drift is not trusted.
    this.#time?.stop();
  }

  /** The checks that follow demand that a leader keeps its term. */
  rest(): void {
    this.#isAtRest = true;
  }

  boardOf(target: string): NodeName | null {
    return target === cacheLeader ? this.#latestLeader : null;
  }

  /** Whether the log has the `SET` of the key `safe` with this value. */
  isLogged(value: string): boolean {
    return this.#safeWrites.get(value)?.some(({ token, batch }) => batch <= this.log.batchOf(token)) ?? false;
  }

  /** Whether a leader has executed that `SET`, and the log lacks it. */
  isUnlogged(value: string): boolean {
    return this.#safeWrites.has(value) && !this.isLogged(value);
  }

  /** Called at each start of a board. */
  #observerOf({ board }: GatewayHost): CacheObserver {
    const wrong = (invariant: string, detail: string): void => this.#world.report(invariant, board, detail);
    const simBoard = this.#world.boards.find(({ name }) => name === board);
    let leading: Leading | undefined;
    this.#leaders.delete(board);
    return {
      elected: (token, copy) => {
        this.#leaders.set(board, new LeaderChecks(token, this.#settings, this.log, wrong));
        this.log.elected(board, token, simBoard?.replica?.raft?.appliedIndex ?? 0, copy);
        leading = simBoard && { board: simBoard, copy, sinceUs: this.#world.queue.nowUs };
      },
      deposed: () => this.#leaders.delete(board),
      executed: (execution) => {
        const { token, batch, requests } = execution;
        for (const request of requests) {
          const [name, key, value = ""] = request;
          if (name === "SET" && key === "safe" && batch > 0) appendTo(this.#safeWrites, value, { token, batch });
          this.attempts.executed(request, { token, sinceUs: leading?.sinceUs ?? 0 }, wrong);
        }
        this.#leaders.get(board)?.executed(execution, this.#originRequests);
        if (leading !== undefined) this.#expiry.executed(leading, execution);
      },
      expired: (database, key, expiresAtMs) => simBoard && this.#expiry.expired(simBoard, database, key, expiresAtMs),
      released: (execution) => this.#leaders.get(board)?.released(execution),
      sealed: (token, batch, copy) => this.log.sealed(token, batch, copy),
      sent: (entry, batch) => this.log.sent(entry, batch),
      originRequested: (token, database, key, phase) => {
        if (token !== 0) this.#leaders.get(board)?.originRequested(`${database} ${key}`, phase);
      },
    };
  }

  /** Each result is different, and some requests fail. */
  #answerAsOrigin({ id, path }: HttpGet, done: (result: HttpResult) => void): void {
    const { queue, random } = this.#world;
    this.#originRequests += 1;
    const found: HttpResult = { id, kind: "ok", body: bytesOf(`${path} ${this.#originRequests}`) };
    const failure = random.pick<HttpResult>([
      { id, kind: "missing" },
      { id, kind: "failed", reason: "status 503" },
    ]);
    const result = random.chance(7, 8) ? found : failure;
    queue.at(queue.nowUs + random.between(1_000, 400_000), () => done(result));
  }
}

/** Keeps the last entry that it has accepted. */
class WatchedMachine extends CacheMachine {
  /** Until its board has applied a command, it holds only what a snapshot had. */
  isNew = true;
  accepted: { readonly index: number; readonly entry: CacheEntry } | null = null;

  override apply(command: Json, context?: ApplyContext, isKept?: boolean): MachineResult {
    const result = super.apply(command, undefined, isKept);
    // The machine has checked it.
    if (result.ok) this.accepted = { index: context?.index ?? 0, entry: command as CacheEntry };
    return result;
  }
}
