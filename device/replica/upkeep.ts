/**
 * Turns the passing of time into log entries. A replicated state machine cannot read a clock, because its replicas would diverge.
 * Instead, the leader checks every 250 ms which sessions have been silent for their timeout and what else is due, and proposes a
 * command for it. Reports of activity stay in the leader's memory; followers only measure the ages of entries.
 *
 * A leader ends a session only after it has itself measured a full timeout of silence, in its current term. Once it has proposed
 * the end, it no longer confirms a report for that session. A failover can therefore extend a session, but never shorten it.
 *
 * For example, session 7 has a timeout of 4 s and is last reported to the leader pi-1 at 10 s. pi-1 proposes its end at the first
 * check after 14 s. If pi-1 fails at 13 s instead, and the new leader pi-2 first checks at 13.5 s, the session lasts until at
 * least 17.5 s.
 */

import type { MachineHost } from "../machine/host.ts";
import { encodeCommand } from "../machine/log-command.ts";
import type { LeaderView } from "../machine/machine.ts";
import type { LogIndex, Raft, Term } from "../raft/index.ts";
import type { Request } from "../transport/protocol.ts";
import { EntryAges } from "./entry-ages.ts";
import type { Clock } from "./host.ts";

/** The rules of sessions' timeouts, each a pure function, so that a mutant can replace one. */
export const upkeepRules = {
  /** A new leader does not know when a session was last active, so it gives every session its full timeout. */
  silentSinceUs(lastReportUs: number | null, nowUs: number): number {
    return lastReportUs ?? nowUs;
  },

  /** A session expires after its timeout without a report, on the leader's monotonic clock. */
  hasExpired(silentSinceUs: number, nowUs: number, timeoutMs: number): boolean {
    return nowUs - silentSinceUs > timeoutMs * 1_000;
  },
};

/** The set of rules that a leader uses. */
export type UpkeepRules = typeof upkeepRules;

/** The most sessions that one entry ends, so that it stays small. The others follow with the next check. */
const expiredMax = 10_000;

/** How often the leader checks. A session expires at most this much after its timeout. */
const everyUs = 250_000;

/** Settings of the upkeep. */
export type UpkeepSettings = {
  readonly raft: Pick<Raft, "role" | "term" | "commitIndex" | "termAt" | "propose">;
  readonly machines: MachineHost;
  readonly clock: Clock;
  readonly rules: UpkeepRules;
  /** Called when the leader counts the silence of a session anew, and how long it was silent by then. */
  readonly onActive?: (session: number, silentUs: number) => void;
};

/** Proposes the leader's own commands. */
export class Upkeep {
  readonly #settings: UpkeepSettings;
  /** The term in which the table was started. */
  #term: Term = 0;
  /** By machine and session: when the last report arrived, or when this leader first saw the session. */
  #silentSinceUs = new Map<string, Map<number, number>>();
  /** The sessions that are about to end, by machine. */
  #ending = new Map<string, Set<number>>();
  #nextAtUs = 0;
  readonly #ages = new EntryAges();

  constructor(settings: UpkeepSettings) {
    this.#settings = settings;
  }

  /** Whether a machine has sessions or deadlines now. */
  get isNeeded(): boolean {
    for (const { upkeep } of this.#settings.machines.machines.values()) if (upkeep?.isNeeded() === true) return true;
    return false;
  }

  /** When `wake` must next be called. */
  get nextAtUs(): number {
    return this.#settings.raft.role === "leader" && this.isNeeded ? this.#nextAtUs : Number.POSITIVE_INFINITY;
  }

  /** Notes that an entry was applied, on any board: a new leader goes on with what it has measured. */
  applied(index: LogIndex): void {
    this.#ages.applied(index, this.#settings.clock.monotonicUs());
  }

  /** Proposes what is due. */
  wake(nowUs: number): void {
    if (nowUs < this.nextAtUs) return;
    this.#nextAtUs = nowUs + everyUs;
    const { raft, machines, clock } = this.#settings;
    // Only then does the state contain all that earlier leaders have committed.
    if (raft.termAt(raft.commitIndex) !== raft.term) return;
    this.#startOverInNewTerm();
    const leader: LeaderView = { ageMs: (index) => this.#ages.ageMs(index, nowUs) };
    for (const { name, upkeep } of machines.machines.values()) {
      if (upkeep === undefined) continue;
      const timeMs = clock.wallMs();
      const { expired, ending } = this.#review(name, upkeep.timeouts(), nowUs);
      const command = upkeep.commandFor(expired, timeMs, leader);
      if (command === null) continue;
      const proposed = raft.propose(encodeCommand({ kind: "upkeep", machine: name, command, timeMs }));
      if (proposed.ok) for (const session of expired) ending.add(session);
    }
  }

  /**
   * Notes the sessions that a client reports as active with a query. Returns `false` if the client must repeat its report:
   * because only a leader may confirm it, or because one of the sessions is about to end, and the answer must show that.
   */
  recordActivity(query: Extract<Request, { readonly type: "query" }>): boolean {
    const { raft, machines } = this.#settings;
    const active = machines.machines.get(query.machine)?.upkeep?.activeIn(query.query, query.client) ?? null;
    if (active === null) return true;
    // A follower could answer by its leader's read index, but the leader would not learn of the sessions.
    if (raft.role !== "leader") return false;
    this.#startOverInNewTerm();
    const ending = this.#ending.get(query.machine);
    if (ending !== undefined && active.some((session) => ending.has(session))) return false;
    this.recordSessions(query.machine, active);
    return true;
  }

  /** Notes active sessions on the leader. Call for a gateway's write when it is proposed: no later entry ends them early. */
  recordSessions(machine: string, active: readonly number[]): void {
    this.#startOverInNewTerm();
    const table = this.#tableOf(machine);
    for (const session of active) {
      table.set(session, this.#settings.clock.monotonicUs());
      this.#settings.onActive?.(session, 0);
    }
  }

  #startOverInNewTerm(): void {
    const { term } = this.#settings.raft;
    if (term === this.#term) return;
    this.#term = term;
    this.#silentSinceUs = new Map();
    this.#ending = new Map();
  }

  /** The sessions to end now, and the set of those that are already about to end. Forgets those that have ended. */
  #review(machine: string, timeouts: Iterable<readonly [session: number, timeoutMs: number]>, nowUs: number) {
    const { rules, onActive } = this.#settings;
    const before = this.#tableOf(machine);
    const table = new Map<number, number>();
    const endingBefore = this.#ending.get(machine);
    const ending = new Set<number>();
    const expired: number[] = [];
    for (const [session, timeoutMs] of timeouts) {
      const silentSinceUs = rules.silentSinceUs(before.get(session) ?? null, nowUs);
      table.set(session, silentSinceUs);
      if (!before.has(session)) onActive?.(session, nowUs - silentSinceUs);
      if (endingBefore?.has(session) === true) ending.add(session);
      else if (rules.hasExpired(silentSinceUs, nowUs, timeoutMs)) expired.push(session);
    }
    this.#silentSinceUs.set(machine, table);
    this.#ending.set(machine, ending);
    return { expired: expired.slice(0, expiredMax), ending };
  }

  #tableOf(machine: string): Map<number, number> {
    const known = this.#silentSinceUs.get(machine);
    if (known !== undefined) return known;
    const table = new Map<number, number>();
    this.#silentSinceUs.set(machine, table);
    return table;
  }
}
