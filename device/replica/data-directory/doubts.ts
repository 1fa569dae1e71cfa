/**
 * The claims of other boards that this data directory has lost a later state. Their own directories may be the wrong ones, so nothing is stored:
 * the board acts as if its cable were cut, until they are gone or a majority works without it. See decision 0052.
 */

import { LostEntries, type MemberId } from "../../raft/index.ts";
import type { PeerMessage } from "../../transport/protocol.ts";
import type { BoardId } from "../identity.ts";
import type { ReplicaSettings } from "../settings.ts";
import { MajorityProbe } from "./majority-probe.ts";

/** One board's claim. */
type Claim = {
  /** It lasts while this process sends anything. */
  readonly life: number;
  readonly detail: string;
  /** Whether a majority has worked with this data directory since its start, so that the claim alone must not cost it its data. */
  readonly isContested: boolean;
};

/** A board counts as gone after this many election timeouts, so a claim outlasts the restart of a process, but no reboot. */
const timeoutsUntilGone = 10;

/** The claims during one boot. */
export class Doubts {
  readonly #settings: ReplicaSettings;
  readonly #claims = new Map<BoardId, Claim & { lastContactUs: number }>();
  /** Exists exactly while there are claims. */
  #probe: MajorityProbe | null = null;

  constructor(settings: ReplicaSettings) {
    this.#settings = settings;
  }

  get exist(): boolean {
    return this.#probe !== null;
  }

  get boards(): readonly BoardId[] {
    return [...this.#claims.keys()];
  }

  /** When `wake` must next be called. */
  get nextAtUs(): number {
    return this.#probe?.nextAtUs ?? Number.POSITIVE_INFINITY;
  }

  /** Adds a board's claim about the data directory of `member`. */
  add(member: MemberId, board: BoardId, claim: Claim): void {
    const { observer, clock } = this.#settings;
    if (!this.exist) observer.doubted?.(claim.detail);
    this.#claims.set(board, { ...claim, lastContactUs: clock.monotonicUs() });
    this.#probe ??= new MajorityProbe(this.#settings, member);
  }

  /** Call with each sign of life of a board's process. */
  contact(board: BoardId, life: number): void {
    const claim = this.#claims.get(board);
    if (claim?.life === life) claim.lastContactUs = this.#settings.clock.monotonicUs();
  }

  /** Takes a message in place of the core. Throws `LostEntries` if it proves that a majority works without this board. */
  receive(message: PeerMessage): void {
    if (!this.#probe?.isConfirmedBy(message)) return;
    throw new LostEntries(Array.from(this.#claims.values(), ({ detail }) => detail).join("; "));
  }

  /** Drops the claims of boards that are gone. */
  wake(nowUs: number): void {
    if (nowUs < this.nextAtUs) return;
    const { options, memberRules } = this.#settings;
    const goneUs = timeoutsUntilGone * options.raft.electionTimeoutMinUs;
    for (const [board, { lastContactUs }] of this.#claims)
      if (memberRules.hasClaimEnded(nowUs - lastContactUs, goneUs)) this.#claims.delete(board);
    if (this.#claims.size === 0) this.#probe = null;
    const [first, second] = this.#claims.values();
    if (first?.isContested && second === undefined) this.#probe?.postpone(nowUs);
    else this.#probe?.wake(nowUs);
  }
}
