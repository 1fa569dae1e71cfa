/** Checks that a leader without a majority steps down (§6.2). Otherwise the boards on its side keep following it. */

import {
  type Configuration,
  type Entry,
  type MemberId,
  type Message,
  membersOf,
  type Raft,
  type RaftOptions,
  type Term,
} from "../../device/raft/index.ts";
import { largeBytes } from "../../device/raft/patience.ts";
import { isQuorum } from "./quorum.ts";
import type { BrokenInvariant } from "./violation.ts";

/** One board's time as the leader of a term. `activeUs` omits the pauses of its process, in which it cannot step down. */
type Office = {
  readonly term: Term;
  activeUs: number;
  seenAtUs: number;
  checkedAtUs: number;
  configuration: Configuration;
  /** The value of `activeUs` when the last message of each member arrived. */
  readonly contacts: Map<MemberId, number>;
};

/** The dissertation demands one election timeout, so this leaves room for other choices. */
const electionTimeoutsMax = 2;

/** Observes all leaders. Times are those of the leader's clock. */
export class ResignationChecks {
  readonly #options: RaftOptions;
  readonly #offices = new Map<MemberId, Office>();
  /** Large commands extend the boards' timeouts, so a run with one is not checked. */
  #hasLargeCommand = false;

  constructor(options: RaftOptions) {
    this.#options = options;
  }

  /** Records the entries that a board saves. */
  saving(entries: readonly Entry[]): void {
    this.#hasLargeCommand ||= entries.some((entry) => entry.kind === "command" && entry.data.length >= largeBytes);
  }

  /** Records a message that a board receives. */
  received({ from, to }: Message): void {
    const office = this.#offices.get(to);
    office?.contacts.set(from, office.activeUs);
  }

  /** Checks a board that sends a message with a round. */
  roundSent(raft: Raft, clockUs: number): BrokenInvariant | null {
    if (raft.role !== "leader" || this.#hasLargeCommand) return null;
    const { heartbeatUs, electionTimeoutMaxUs } = this.#options;
    const office = this.#officeOf(raft, clockUs);
    office.activeUs += Math.min(clockUs - office.seenAtUs, heartbeatUs);
    office.seenAtUs = clockUs;
    const { activeUs, contacts } = office;
    if (office.configuration !== raft.configuration) {
      // A new member has the full time to answer, even if it was a member earlier in this term.
      const before = membersOf(office.configuration);
      for (const member of membersOf(raft.configuration)) if (!before.includes(member)) contacts.delete(member);
      office.configuration = raft.configuration;
    }
    if (activeUs < office.checkedAtUs + electionTimeoutMaxUs / 2) return null;
    office.checkedAtUs = activeUs;
    for (const member of membersOf(raft.configuration)) if (!contacts.has(member)) contacts.set(member, activeUs);
    const sinceUs = activeUs - electionTimeoutsMax * electionTimeoutMaxUs;
    if (isQuorum(raft.configuration, (voter) => voter === raft.id || (contacts.get(voter) ?? 0) >= sinceUs))
      return null;
    const detail = `it still leads term ${raft.term}, ${electionTimeoutsMax} election timeouts after the last messages of a majority`;
    return { invariant: "a leader without a majority steps down", detail };
  }

  #officeOf({ id, term, configuration }: Raft, clockUs: number): Office {
    const known = this.#offices.get(id);
    if (known?.term === term) return known;
    const office = { term, activeUs: 0, seenAtUs: clockUs, checkedAtUs: 0, configuration, contacts: new Map() };
    this.#offices.set(id, office);
    return office;
  }
}
