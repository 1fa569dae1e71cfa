/** The clients and expectations of the bench that `adrift-raft` exports. */

import type { CallOutcome } from "../../device/client/client.ts";
import type { KeyValueOperation } from "../../device/client/key-value-call.ts";
import type { Json } from "../../device/json.ts";
import type { Status } from "../../device/replica/host.ts";
import { BreakableBench, ScenarioFailure } from "./harness-faults.ts";
import { type Duration, durationUs, type SimulateOptions, worldSettings } from "./harness-settings.ts";
import { agree, areMembers, describe, isReady, type LoggedEntry, logOf } from "./harness-views.ts";
import type { HistoryEvent } from "./history.ts";
import type { SimBoard } from "./sim-board.ts";
import { World } from "./world.ts";

/** Creates a simulated bench and starts all its boards. */
export function simulate(options: SimulateOptions = {}): SimulatedBench {
  return new SimulatedBench(options);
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
    const settings = worldSettings(options);
    super(new World({ ...settings, record: (event) => history.push(event) }), settings.seed);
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
