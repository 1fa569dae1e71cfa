/** Checks terms, votes and elections (§3.4, §3.6.1) against the boards' true logs and disks. */

import { confirmedRoundOf, type MemberId, type Message, type RaftOptions, type Term } from "../../device/raft/index.ts";
import { isQuorum } from "../checks/quorum.ts";
import type { Board, Process, View } from "./board.ts";
import { report } from "./broken.ts";
import { endOf, type Prefix } from "./prefix.ts";

/** An election that a process started with `log`, and the votes that have reached that process. */
type Candidacy = { readonly process: Process; readonly log: Prefix; readonly votes: Set<MemberId> };

type Standing = Pick<View, "term" | "votedFor" | "leads">;

/** Observes the elections of one schedule. */
export class ElectionChecks {
  /** Both by board and term. */
  readonly #candidacies = new Map<string, Candidacy>();
  readonly #votesSent = new Map<string, MemberId>();
  readonly #leaders = new Map<Term, MemberId>();
  /** The first process of each board that has confirmed a leader. */
  readonly #confirmedBy = new Map<MemberId, Process>();

  /** The number of elections won. */
  get elections(): number {
    return this.#leaders.size;
  }

  /** Records a message before its receiver handles it. */
  delivered({ id, process }: Board, message: Message): void {
    if (message.type !== "voteReply" || !message.granted) return;
    const candidacy = this.#candidacies.get(`${id} ${message.term}`);
    if (candidacy?.process === process) candidacy.votes.add(message.from);
  }

  /** Checks what an input has changed on a board. */
  changed(board: Board, before: View, now: Standing): void {
    if (now.term < before.term) report("a board keeps its promises", `it returns to term ${now.term}`);
    const votedFor = now.term === before.term ? before.votedFor : null;
    if (now.votedFor !== votedFor) {
      if (votedFor !== null) report("one vote a term", `in term ${now.term} it withdraws its vote for ${votedFor}`);
      this.#voted(board, before.log, now);
    }
    if (now.leads && !(before.leads && before.term === now.term)) this.#elected(board, before.log, now.term);
  }

  /** A board cannot know how long it was off. So with leases, it keeps an earlier promise for a whole timeout (§6.4.1). */
  checkPromise({ id, process }: Board, message: Message, { leaseReads, electionTimeoutMinUs }: RaftOptions): void {
    if (!leaseReads) return;
    if (confirmedRoundOf(message) > 0 && !this.#confirmedBy.has(id)) this.#confirmedBy.set(id, process);
    const helps = message.type === "preVote" || (message.type === "preVoteReply" && message.granted);
    if (!helps || process.nowUs >= electionTimeoutMinUs || (this.#confirmedBy.get(id) ?? process) === process) return;
    report("a lease rests on promises that are kept", `it is ready to vote ${process.nowUs} µs after its restart`);
  }

  /** Checks a message that leaves a board: a vote must survive a restart. */
  sent({ id, disk }: Board, message: Message): void {
    const candidate = message.type === "vote" ? id : message.type === "voteReply" && message.granted && message.to;
    if (candidate === false) return;
    const { term } = message;
    const saved = disk.hardState;
    if (saved.term < term || (saved.term === term && saved.votedFor !== candidate)) {
      report("a board keeps its promises", `its vote for ${candidate} in term ${term} is sent, but not on its disk`);
    }
    const other = this.#votesSent.get(`${id} ${term}`) ?? candidate;
    if (other !== candidate) report("one vote a term", `in term ${term} it voted for ${other}, then for ${candidate}`);
    this.#votesSent.set(`${id} ${term}`, candidate);
  }

  #voted({ id, process }: Board, log: Prefix, { term, votedFor }: Standing): void {
    if (votedFor === id) {
      this.#candidacies.set(`${id} ${term}`, { process, log, votes: new Set() });
      return;
    }
    const other = this.#candidacies.get(`${votedFor} ${term}`)?.log;
    if (other === undefined) report("votes are for candidates", `in term ${term} it voted for ${votedFor}`);
    if (other.term < log.term || (other.term === log.term && other.index < log.index)) {
      const detail = `its log ends at ${endOf(log)}, that of ${votedFor} at ${endOf(other)}`;
      report("votes are for logs that are up to date", detail);
    }
  }

  #elected({ id, process, disk }: Board, log: Prefix, term: Term): void {
    const other = this.#leaders.get(term);
    if (other === id) report("a board wins a term once", `it wins term ${term} again`);
    if (other !== undefined) report("election safety", `term ${term} already has leader ${other}`);
    this.#leaders.set(term, id);
    const candidacy = this.#candidacies.get(`${id} ${term}`);
    const votes = candidacy?.process === process && candidacy.log === log ? [...candidacy.votes] : [];
    if (disk.hardState.term === term && disk.hardState.votedFor === id) votes.push(id);
    if (!isQuorum(log.configuration, (voter) => votes.includes(voter))) {
      report("a leader has the votes of a majority", `it wins term ${term} with [${votes.join(", ")}]`);
    }
  }
}
