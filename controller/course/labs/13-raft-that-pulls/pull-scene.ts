/** Boards whose Raft pulls, and commits by a learner's rules: their messages as a story, and what goes wrong. */

import { type Rules, replicationOf, rules } from "../../../../device/raft/index.ts";
import type { Fetch, Message } from "../../../../device/raft/types.ts";
import { count, listed } from "../../../base/words.ts";
import type { LogRow } from "../../../experiment/report/figure.ts";
import { type Logs, RaftScene, termsOf } from "../../scenes/scene.ts";

/** The rules that the learner writes. */
export type CommitRules = {
  heldByFollower(from: number, termBefore: number, log: readonly number[]): number;
  heldByLeader(flushed: number, length: number): number;
  mayCommit(entryTerm: number, currentTerm: number): boolean;
};

/** An upper bound: boards that converge need far fewer messages. */
const messagesMax = 500;

export class PullScene {
  readonly scene: RaftScene;
  /** The first problem, after which no message is delivered. */
  problem: string | null = null;
  /** The fetch that is being delivered, since the core passes its rules only a part of it. */
  #fetch: Fetch | null = null;
  /** The number of entries that the learner's rule has counted for that fetch. */
  #held = 0;
  /** By board: up to which entry its commits were checked. */
  readonly #checked = new Map<string, number>();

  /** @param commitRules Called at each start of a board. */
  constructor(commitRules: (id: string) => CommitRules, logs: Logs, seed: string) {
    this.scene = new RaftScene((id) => this.#rulesWith(commitRules(id)), logs, seed, "pull");
  }

  /** An election as one step of the story. Drops the fetches with which the voters were looking for a leader. */
  elect(id: string): void {
    const { scene } = this;
    const steps = scene.story.length;
    scene.campaign(id);
    scene.story.length = steps;
    const { role, term } = scene.cluster.raft(id);
    scene.note(`${id} is ${role === "leader" ? "" : "not "}elected in term ${term}.`);
    scene.cluster.drop({ type: "fetch" });
  }

  /** Delivers the messages among some boards and adds them to the story, until none is left or `isOver` accepts one. */
  exchange(ids: readonly string[], isOver = (_: Message) => false): void {
    const { scene } = this;
    for (let each = 0; each < messagesMax && this.problem === null; each += 1) {
      const place = scene.cluster.queue.findIndex(
        ({ message }) => ids.includes(message.from) && ids.includes(message.to),
      );
      const message = scene.cluster.queue[place]?.message;
      if (message === undefined) return;
      const committed = scene.cluster.raft(message.to).commitIndex;
      this.deliverAt(place);
      const sentence = sentenceOf(message);
      if (sentence !== null)
        scene.note(`${sentence}${message.type === "fetch" ? this.#effectOf(message, committed) : ""}`);
      if (isOver(message)) return;
    }
  }

  /** Delivers all messages, without a story. */
  settle(): void {
    for (let each = 0; each < messagesMax && this.scene.cluster.queue.length > 0; each += 1) this.deliverAt(0);
  }

  deliverAt(place: number): void {
    const message = this.scene.cluster.queue[place]?.message;
    if (message === undefined || this.problem !== null) return;
    this.#fetch = message.type === "fetch" ? message : null;
    this.scene.cluster.deliverAt(place);
    this.check();
  }

  /** Looks for a problem in the present state. */
  check(): void {
    const pushed = this.scene.cluster.messages().find((message) => replicationOf(message) === "push");
    if (pushed !== undefined)
      this.problem ??= `${pushed.from} sends a message "${pushed.type}", which pull does not have.`;
    this.problem ??=
      this.scene.ids.map((id) => this.#unsafeCommitOf(id)).find((each) => each !== null) ?? this.scene.problem;
  }

  /** A row for each board: the terms of its entries, how many are on its disk if not all, and how many are committed. */
  get logs(): readonly LogRow[] {
    return [...this.scene.cluster.boards.values()].map(({ id, raft, disk }) => {
      const flushed = disk.log.entries.length;
      const facts = [
        ...(flushed < raft.lastIndex ? [`${flushed} on its disk`] : []),
        `${raft.commitIndex} committed`,
        ...(raft.role === "leader" ? [`leads term ${raft.term}`] : []),
      ];
      return { name: id, entries: termsOf(raft), remark: facts.join(", ") };
    });
  }

  /** What the leader has done with a fetch, apart from answering it. @param committed Its commit index before. */
  #effectOf({ from, to, prevIndex }: Fetch, committed: number): string {
    const { cluster } = this.scene;
    const { commitIndex } = cluster.raft(to);
    if (commitIndex > committed) return ` ${to} commits entry ${commitIndex}.`;
    const counted = this.#held < prevIndex ? ` ${to} counts ${count(this.#held, "entry", "entries")} for it.` : "";
    const isParked = this.problem === null && cluster.messages({ from: to, to: from }).length === 0;
    return isParked ? `${counted} ${to} has nothing new to send, so the fetch waits.` : "";
  }

  #unsafeCommitOf(id: string): string | null {
    const { cluster, ids } = this.scene;
    const { raft } = cluster.board(id);
    const index = raft.commitIndex;
    const isNew = index > (this.#checked.get(id) ?? 0);
    this.#checked.set(id, index);
    if (!isNew || raft.role !== "leader") return null;
    const holders = ids.filter((each) => cluster.board(each).disk.log.entries[index - 1]?.term === raft.termAt(index));
    if (holders.length >= rules.majorityOf(ids.length)) return null;
    const where =
      holders.length === 0
        ? "on no disk"
        : `only on the ${holders.length === 1 ? "disk" : "disks"} of ${listed(holders)}`;
    return `${id} has committed entry ${index}, but it is ${where}.`;
  }

  /** Asks the learner's rule about the present fetch. Returns whether the fetch begins within the leader's log. */
  #judgeFetch(heldByFollower: CommitRules["heldByFollower"]): boolean {
    if (this.#fetch === null) return false;
    const { from, to, prevIndex, prevTerm } = this.#fetch;
    const [leader, follower] = [this.scene.cluster.raft(to), this.scene.cluster.raft(from)];
    const held = Math.min(heldByFollower(prevIndex + 1, prevTerm, termsOf(leader)), leader.lastIndex);
    this.#held = held;
    if (prevIndex <= leader.lastIndex) return true;
    if (held > 0 && follower.term === leader.term && follower.termAt(held) !== leader.termAt(held)) {
      this.problem ??= `${to} assumes that ${from} has its entry ${held}, but ${from} has a different entry at that index.`;
    }
    return false;
  }

  /** Every fetch is put to the learner's rule. Boards may overwrite committed entries, so that the damage shows. */
  #rulesWith({ heldByFollower, heldByLeader, mayCommit }: CommitRules): Rules {
    return {
      ...rules,
      mayOverwrite: () => true,
      // The core stops if a fetch from beyond its log is an acknowledgement, so such a fetch is judged here.
      isAcknowledgement: () => this.#judgeFetch(heldByFollower),
      matchIndexAfter: (_follower, matchIndex) => Math.max(matchIndex, this.#held),
      leaderMatchIndex: (durableIndex, lastIndex) => Math.min(heldByLeader(durableIndex, lastIndex), lastIndex),
      mayCommitByCounting: (entryTerm, currentTerm) => entryTerm !== null && mayCommit(entryTerm, currentTerm),
    };
  }
}

/** `null` for messages that do not belong to replication. */
function sentenceOf(message: Message): string | null {
  const { from, to } = message;
  switch (message.type) {
    case "announce":
      return `${from} announces to ${to} that it leads.`;
    case "fetch": {
      const { prevIndex, prevTerm, isFlushing } = message;
      const before = prevIndex === 0 ? "" : `, after its entry of term ${prevTerm}`;
      return isFlushing ? null : `${from} fetches from entry ${prevIndex + 1}${before}.`;
    }
    case "fetchReply": {
      const [entry] = message.entries;
      return `${from} answers ${to} with ${entry === undefined ? "no entry, only its commit index" : `entry ${entry.index}`}.`;
    }
    case "fetchDiverged":
      return `${from} answers ${to} that their logs diverge.`;
    default:
      return null;
  }
}
