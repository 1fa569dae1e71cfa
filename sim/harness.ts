/**
 * A bench in virtual time for your own tests: inject faults, then state what you expect.
 *
 * ```ts
 * import { simulate } from "adrift-raft";
 *
 * const bench = simulate({ boards: 5, seed: 1 });
 * const first = bench.expectOneLeader();
 * bench.expectAnswer({ op: "write", key: "x", value: 1 });
 *
 * bench.cut(first.board);
 * const second = bench.expectOneLeader({ among: bench.others(first.board), within: "3s" });
 * const value = bench.expectAnswer({ op: "read", key: "x" }); // 1: the acknowledged write is not lost
 *
 * bench.healAll();
 * bench.expectAgreement(); // the old leader has caught up, byte for byte
 * ```
 *
 * Nothing waits in real time: virtual time passes in `advance`, `submit`, `outcome`, `rest`, verbs that begin with
 * `expect`, and those that send a request to the leader. The invariants of Raft are checked after each event; a
 * violation throws a `ScenarioFailure` with the invariant, the seed and the time. The same calls with the same seed
 * give the same run, byte for byte.
 */

import type { Call, CallOutcome } from "../device/client/client.ts";
import type { KeyValueOperation } from "../device/client/key-value-call.ts";
import type { Json } from "../device/json.ts";
import { createFirstMachines } from "../device/machine/first-machines.ts";
import type { Random } from "../device/random.ts";
import type { Status } from "../device/replica/host.ts";
import type { ReadMode } from "../device/transport/protocol.ts";
import { type MachineOptions, requireNames, requireOptions, withCheckedChance } from "./checks/machine-options.ts";
import { decode, encode, OwnMachine, type StateMachine } from "./checks/own-machine.ts";
import { BreakableBench, type NoiseSettings, ScenarioFailure } from "./cluster/harness-faults.ts";
import { BenchWorld, currentOptions, type SimulateOptions } from "./cluster/harness-former.ts";
import { type Duration, durationUs, worldSettings } from "./cluster/harness-settings.ts";
import { agree, areMembers, describe, isReady, type LoggedEntry, logOf } from "./cluster/harness-views.ts";
import type { HistoryEvent } from "./cluster/history.ts";
import type { SimBoard } from "./cluster/sim-board.ts";
import type { SimClient } from "./cluster/sim-client.ts";
import { lawful } from "./laws.ts";

export type { ApplyContext } from "../device/machine/machine.ts";
export type { Random } from "../device/random.ts";
export type { MachineOptions } from "./checks/machine-options.ts";
export type { StateMachine } from "./checks/own-machine.ts";
export type { NoiseSettings } from "./cluster/harness-faults.ts";
export { ScenarioFailure } from "./cluster/harness-faults.ts";
export type { CallOutcome, Duration, HistoryEvent, KeyValueOperation, LoggedEntry, SimulateOptions, Status };

/** Creates a simulated bench and starts all its boards. */
export function simulate(options: SimulateOptions = {}): SimulatedBench {
  return new SimulatedBench(options);
}

/** Creates a simulated bench whose boards replicate your machine. `create` returns a new, empty one each time. */
export function simulateMachine<Command, Query, Answer, Snapshot, QueryAnswer = Answer>(
  create: () => StateMachine<Command, Query, Answer, Snapshot, QueryAnswer>,
  options: MachineOptions = {},
): MachineBench<Command, Query, Answer | QueryAnswer> {
  return new MachineBench<Command, Query, Answer | QueryAnswer>(create, options);
}

/** The leader and its term. */
export type Leader = { readonly board: string; readonly term: number };

/** An operation that a client has started; `outcome` is `null` until it completes. */
export type Pending = {
  readonly client: string;
  readonly operation: KeyValueOperation;
  readonly outcome: CallOutcome | null;
};

/** The client to use. Default: one without a pending operation. */
export type ByClient = { readonly client?: string };

/** The timeout, in virtual time. */
export type Within = { readonly within?: Duration };

/** The boards to which an expectation applies. */
export type Among = { readonly among?: readonly string[] };

/** A simulated bench with faults, clients and expectations. */
export class SimulatedBench extends BreakableBench {
  /** The clients' history, in the format of `history.jsonl`, for `checkHistory` of `adrift-raft/check`. */
  readonly history: readonly HistoryEvent[];

  constructor(options: SimulateOptions) {
    const history: HistoryEvent[] = [];
    const settings = worldSettings(currentOptions(options));
    super(new BenchWorld({ ...settings, record: (event) => history.push(event) }), settings.seed);
    this.history = history;
    this.world.powerOn();
  }

  // State

  /** Virtual microseconds since the start. */
  get nowUs(): number {
    return this.world.nowUs;
  }

  /** A hash over all events: runs with the same fingerprint had the same events. */
  get fingerprint(): string {
    return this.world.fingerprint;
  }

  /** A board's role, term, log indexes and more; `null` while its process does not run. */
  status(board: string): Status | null {
    return this.world.board(board).status;
  }

  /** The entries of a board's log after its snapshot. */
  log(board: string): readonly LoggedEntry[] {
    return logOf(this.world.board(board));
  }

  /** The entries after its snapshot that a board knows to be committed. */
  committedEntries(board: string): readonly LoggedEntry[] {
    return this.log(board).filter((entry) => entry.committed);
  }

  /** The clients' commands among `committedEntries`, such as `{ op: "write", key: "x", value: 1 }`. */
  committedCommands(board: string): readonly Json[] {
    return this.committedEntries(board).flatMap(({ kind, command }) => (kind === "command" ? [command] : []));
  }

  /** The value of a key in this board's own state, which may be stale; `null` if absent. */
  peek(board: string, key: string): Json {
    const answer = this.world.board(board).replica?.machines?.query("kv", { op: "read", key });
    return answer?.ok ? answer.value : null;
  }

  // Time

  /** Advances virtual time. */
  advance(duration: Duration): void {
    this.world.runFor(durationUs(duration));
    this.expectLawful();
  }

  // Clients

  /** Starts an operation and returns without waiting for its outcome. */
  begin(operation: KeyValueOperation, { client }: ByClient = {}): Pending {
    const free = this.world.clients.find((each) => (client ?? each.name) === each.name && each.openSinceUs === null);
    if (free === undefined) {
      const names = this.world.clients.map(({ name }) => name).join(", ");
      throw new RangeError(
        `${client ?? "Every client"} has a pending operation or does not exist (clients: ${names}). Pass more \`clients\` to \`simulate\`, or wait for the outcome.`,
      );
    }
    const pending: { -readonly [Key in keyof Pending]: Pending[Key] } = { client: free.name, operation, outcome: null };
    free.begin(operation, (outcome) => {
      pending.outcome = outcome;
    });
    return pending;
  }

  /**
   * Waits until an operation completes: `ok` with its result, `fail` (it certainly had no effect) or `info` (unknown).
   * An operation without a reply ends with the client's timeout.
   */
  outcome(pending: Pending, { within }: Within = {}): CallOutcome {
    this.#await(
      () => pending.outcome !== null,
      within ?? untilClientsGiveUpUs,
      () => `${phrase(pending)} got no answer`,
    );
    if (pending.outcome === null) throw this.#failure(`${phrase(pending)} has no outcome`);
    return pending.outcome;
  }

  /** Starts an operation and waits for its outcome. */
  submit(operation: KeyValueOperation, options: ByClient & Within = {}): CallOutcome {
    return this.outcome(this.begin(operation, options), options);
  }

  /** Starts an operation, expects it to succeed, and returns its result. */
  expectAnswer(operation: KeyValueOperation, options: ByClient & Within = {}): Json {
    const pending = this.begin(operation, options);
    const outcome = this.outcome(pending, options);
    if (outcome.type === "ok") return outcome.result;
    throw this.#failure(`${phrase(pending)} ended as ${outcome.type}: ${outcome.error} ${describe(this.world)}`);
  }

  /** Starts the workload: each client sends one operation after the other. */
  work(): void {
    for (const client of this.world.clients) client.startWork();
  }

  /** Stops the workload and waits for all pending operations. */
  rest(): void {
    for (const client of this.world.clients) client.stopWork();
    const isQuiet = (): boolean => this.world.clients.every((client) => client.openSinceUs === null);
    this.#await(isQuiet, untilClientsGiveUpUs, () => "The clients' pending operations did not complete");
  }

  // Expectations. Each waits until its condition holds, and throws after its timeout.

  /**
   * Waits until exactly one of these boards leads (default: all running boards). A leader that was cut off keeps its
   * role until it notices; name the other boards to wait for its successor.
   */
  expectOneLeader({ among, within = "5s" }: Among & Within = {}): Leader {
    this.#await(
      () => this.#leaders(among).length === 1,
      within,
      () => `Not exactly one of ${list(among)} leads`,
    );
    const [leader] = this.#leaders(among);
    if (leader === undefined) throw this.#failure("There is no leader");
    return { board: leader.name, term: leader.status?.term ?? 0 };
  }

  /** Waits until a leader can serve and all boards and clients are connected: the first step of most tests. */
  expectReady({ within = "10s" }: Within = {}): Leader {
    this.#await(
      () => isReady(this.world),
      within,
      () => "The bench was not ready",
    );
    return this.expectOneLeader();
  }

  /** Waits until none of these boards (default: all running boards) leads, and checks that this lasts. */
  expectNoLeader({
    among,
    within = "3s",
    lasting = "2s",
  }: Among & Within & { readonly lasting?: Duration } = {}): void {
    const hasNoLeader = (): boolean => this.#leaders(among).length === 0;
    this.#await(hasNoLeader, within, () => `One of ${list(among)} leads`);
    if (this.world.runUntilTrue(() => !hasNoLeader(), durationUs(lasting))) {
      throw this.#failure(`One of ${list(among)} leads again: ${describe(this.world)}`);
    }
    this.expectLawful();
  }

  /** Waits until these boards (default: all running boards) have applied all entries committed so far. */
  expectCommitted(boards: readonly string[] = this.#running(), { within = "5s" }: Within = {}): void {
    const index = this.world.invariants.committedIndex;
    const isApplied = (): boolean => boards.every((board) => (this.status(board)?.appliedIndex ?? 0) >= index);
    this.#await(isApplied, within, () => `${list(boards)} have not all applied entry ${index}`);
  }

  /** Waits until these boards (default: all running boards) have applied the same log and have the same state. */
  expectAgreement(boards: readonly string[] = this.#running(), { within = "10s" }: Within = {}): void {
    const all = boards.map((board) => this.world.board(board));
    this.#await(
      () => agree(all),
      within,
      () => `${list(boards)} do not agree`,
    );
  }

  /** Waits until the committed configuration has exactly these voters and learners (default: no learners). */
  expectMembers(
    voters: readonly string[],
    { learners = [], within = "10s" }: Within & { readonly learners?: readonly string[] } = {},
  ): void {
    this.#await(
      () => areMembers(this.world, voters, learners),
      within,
      () => `The voters are not ${list(voters)}${learners.length === 0 ? "" : `, with the learners ${list(learners)}`}`,
    );
  }

  // Helpers

  #await(condition: () => boolean, within: Duration, complaint: () => string): void {
    const isTrue = this.world.runUntilTrue(condition, durationUs(within));
    this.expectLawful();
    if (!isTrue) throw this.#failure(`${complaint()} within ${formatted(within)}: ${describe(this.world)}`);
  }

  #failure(what: string): ScenarioFailure {
    return new ScenarioFailure(what, this.seed, this.nowUs);
  }

  #running(): readonly string[] {
    return this.world.boards.filter(({ state }) => state === "running").map(({ name }) => name);
  }

  #leaders(among: readonly string[] = this.boards): readonly SimBoard[] {
    return among
      .map((name) => this.world.board(name))
      .filter((board) => board.state === "running" && board.replica?.raft?.role === "leader");
  }
}

/** A command for your machine's `apply`, or a query for its `query`. */
export type MachineRequest<Command, Query> = { readonly command: Command } | { readonly query: Query };

/** A client's call, with virtual microseconds. `fail`: it had no effect. `info`: that is unknown, or the call is pending. */
export type MachineCall<Input, Answer> = { readonly process: string; readonly input: Input; readonly start: number } & (
  | { readonly outcome: "ok"; readonly output: Answer; readonly end: number }
  | { readonly outcome: "fail" | "info"; readonly output?: never; readonly end?: number }
);

/** A simulated bench whose clients use your machine. A wrong machine makes its verbs throw a `ScenarioFailure`. */
export class MachineBench<Command, Query, Answer> extends SimulatedBench {
  /** Random numbers from the seed, for your choice of faults and requests. */
  readonly random: Random = withCheckedChance(this.world.random);
  readonly #calls: MachineCall<Command | Query, Answer>[] = [];
  readonly #reads: ReadMode;
  /** Raised by `startClients` and `rest`, which ends the clients' earlier loops. */
  #round = 0;
  #pending = 0;

  constructor(create: () => StateMachine<Command, Query, Answer, unknown>, options: MachineOptions) {
    if (typeof create !== "function") throw new TypeError("Pass the function that creates a machine, not a machine.");
    requireOptions(options);
    const own = new OwnMachine(create, (what) => new ScenarioFailure(what, this.seed, this.nowUs));
    const laws = { ...lawful, machines: () => () => [...createFirstMachines(), own.forBoard()] };
    super({ ...options, laws, replica: { snapshotAfterEntries: 20, trailingEntries: 5, ...options.replica } });
    this.#reads = options.reads ?? "linearizable";
  }

  /** All calls so far, for `assertLinearizable` of `adrift-raft/check`. */
  get calls(): readonly MachineCall<Command | Query, Answer>[] {
    return [...this.#calls];
  }

  /** Sends one request from a further client, and waits for its answer or its timeout. */
  call(request: MachineRequest<Command, Query>): MachineCall<Command | Query, Answer> {
    let ended: MachineCall<Command | Query, Answer> | undefined;
    this.#send(this.world.spareClient, request, (call) => {
      ended = call;
    });
    while (ended === undefined) this.advance("1ms");
    return ended;
  }

  /** Until `rest`, each client pauses for up to 100 ms, sends the request that `next` returns, and waits for its outcome. */
  startClients(
    next: (client: string, last?: MachineCall<Command | Query, Answer>) => MachineRequest<Command, Query>,
  ): void {
    const round = ++this.#round;
    const loop = (client: SimClient, last?: MachineCall<Command | Query, Answer>): void => {
      this.world.queue.at(this.nowUs + this.random.between(1, 100_000), () => {
        if (round === this.#round) this.#send(client, next(client.name, last), (call) => loop(client, call));
      });
    };
    for (const client of this.world.clients) loop(client);
  }

  override noise(settings: NoiseSettings): void {
    requireNames(settings, ["lossPpm", "duplicationPpm", "delayPpm", "delayUsMax"]);
    super.noise(settings);
  }

  /** Stops the clients and waits for all pending calls. */
  override rest(): void {
    this.#round += 1;
    super.rest();
    while (this.#pending > 0) this.advance("1ms");
  }

  #send(
    client: SimClient,
    request: MachineRequest<Command, Query>,
    onEnd: (call: MachineCall<Command | Query, Answer>) => void,
  ): void {
    if (["command", "query"].filter((key) => key in Object(request)).length !== 1) {
      throw new TypeError(`A request is either { command: ... } or { query: ... }, not ${encode(request)}.`);
    }
    const text = encode("command" in request ? request.command : request.query);
    const sent: Call =
      "command" in request
        ? { kind: "command", machine: "own", command: text }
        : { kind: "query", machine: "own", query: text, mode: this.#reads };
    const begun = { process: client.name, input: decode<Command | Query>(text), start: this.nowUs };
    const place = this.#calls.push({ ...begun, outcome: "info" }) - 1;
    this.#pending += 1;
    client.submit(sent, (ended) => {
      const result =
        ended.type === "ok"
          ? { outcome: ended.type, output: decode<Answer>(String(ended.result)) }
          : { outcome: ended.type };
      this.#calls[place] = { ...begun, ...result, end: this.nowUs };
      this.#pending -= 1;
      onEnd(this.#calls[place]);
    });
  }
}

/** Longer than any client's timeout. */
const untilClientsGiveUpUs = 3_600_000_000;

function phrase({ client, operation }: Pending): string {
  return `${client}'s ${JSON.stringify(operation)}`;
}

function list(boards: readonly string[] | undefined): string {
  return boards === undefined ? "the boards" : boards.join(", ");
}

function formatted(duration: Duration): string {
  return typeof duration === "string" ? duration : `${duration} µs`;
}
