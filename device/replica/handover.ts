/**
 * Hands Raft's leadership to the board that leads the cache, whose entries then need no forwarding. Writes pause during a
 * transfer, so the Raft leader first checks that it will be quick: the cache's leader must have reached all other members, and
 * all members must flush the next log entry within a third of the minimum election timeout.
 *
 * The handover only saves time, so any doubt prevents it. A process begins at most one transfer per fencing token of the cache,
 * and never overrides a leader that an operator or an earlier transfer has chosen. See
 * `docs/decisions/0054-raft-follows-the-cache.md`.
 *
 * For example, pi-1 leads Raft and its log ends at index 500. pi-2 leads the cache with token 7, and reports that it has reached
 * pi-1 and pi-3. If all three flush entry 501 within 100 ms (with the default timing), pi-1 transfers the leadership to pi-2. If
 * pi-3 takes 150 ms, pi-1 remains the leader, and a later request with token 7 can try again.
 */

import type { MachineHost } from "../machine/host.ts";
import type { LogIndex, MemberId, Raft, Term } from "../raft/index.ts";
import { boardOf, boardsOf } from "../transport/message-codec.ts";
import type { BoardId } from "./identity.ts";
import type { ReplicaSettings } from "./settings.ts";

/** The transfer begins if all members have flushed the entry at `index` by `untilUs`. */
type FlushProbe = { readonly to: MemberId; readonly token: number; readonly index: LogIndex; readonly untilUs: number };

/** The handovers of one board, during one boot. */
export class Handover {
  readonly #raft: Raft;
  readonly #machines: MachineHost;
  readonly #settings: ReplicaSettings;
  #probe: FlushProbe | null = null;
  /** Up to this term, an operator or a predecessor has chosen the leader. Only grows. */
  #chosenTerm: Term = 0;
  /** The token for which this board last began a transfer. Only grows. */
  #triedToken = 0;
  #isRunning = false;

  constructor(raft: Raft, machines: MachineHost, settings: ReplicaSettings) {
    this.#raft = raft;
    this.#machines = machines;
    this.#settings = settings;
  }

  /** Whether its transfer has begun and not ended. */
  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Call when the leader of a term is chosen on purpose. It then stays. */
  chosen(term: Term): void {
    this.#chosenTerm = Math.max(this.#chosenTerm, term);
  }

  /** Handles the request of the cache's leader, which has just had answers from the boards `reached`. */
  requested(board: BoardId, token: number, reached: readonly BoardId[]): void {
    const { configuration, lastIndex } = this.#raft;
    const { clock, options } = this.#settings;
    const to = configuration.voters.find((voter) => boardOf(voter) === board);
    if (to === undefined || token <= this.#triedToken) return;
    if (!boardsOf(configuration).every((member) => member === board || reached.includes(member))) return;
    // Writes pause for about three such rounds, which together must be shorter than a failover.
    const untilUs = clock.monotonicUs() + options.raft.electionTimeoutMinUs / 3;
    this.#probe ??= { to, token, index: lastIndex + 1, untilUs };
  }

  /** Call after each input, before the core is drained. */
  review(): void {
    const raft = this.#raft;
    this.#isRunning &&= raft.pending.leadershipTransfers > 0;
    if (this.#probe === null) return;
    const { to, token, index, untilUs } = this.#probe;
    const isOpen = raft.role === "leader" && this.#settings.clock.monotonicUs() <= untilUs;
    if (isOpen && Math.min(raft.durableIndex, ...raft.followers().map(({ matchIndex }) => matchIndex)) < index) return;
    this.#probe = null;
    if (!isOpen || this.#mustStay()) return;
    this.#triedToken = token;
    this.#isRunning = raft.transfer(to, "that board leads the cache") === null;
  }

  #mustStay(): boolean {
    const { term, pending, configuration } = this.#raft;
    if (term <= this.#chosenTerm || pending.leadershipTransfers + configuration.votersOutgoing.length > 0) return true;
    return [...this.#machines.machines.values()].some((machine) => machine.hasClientsAtLeader?.());
  }
}
