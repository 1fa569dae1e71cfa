/** Lab 11: a small cache that can be moved one message at a time. It calls the learner's rule when Adrift's cache would. */

import type { Handlers, Node, Timer } from "../../../../device/node/index.ts";
import type { Write } from "../../types.ts";
import type { Rule } from "./cache-shop.ts";

/** A write that a leader has applied. `index` is its place among all writes, from 1. */
export type Applied = { readonly key: Write["key"]; readonly index: number };

/** The memory of one term's leader. It outlasts the term, for the judge. */
export type Leadership = {
  readonly leader: string;
  /** Begins with the writes that the leader took over. A message only names a length of this list. */
  readonly writes: Applied[];
  readonly answered: Applied[];
  readonly waiting: Applied[];
  /** How many writes were taken over, or are on a majority. */
  copied: number;
};

/** The first `writes` writes of the leader of `term`. */
type Copy = { readonly term: number; readonly writes: number };

const resendMs = 600;

/** One of three nodes, from its start to its crash. With any other node, it is a majority. */
export class CacheNode {
  /** `null` unless it leads. */
  leadership: Leadership | null = null;
  readonly #node: Node;
  readonly #terms: Map<number, Leadership>;
  readonly #mayAnswer: Rule;
  /** A leader saves only what a follower has acknowledged. */
  #saved: { readonly term: number; readonly copy: Copy };
  #resend: Timer | undefined;

  /** All nodes of a run share `terms`. */
  constructor(node: Node, terms: Map<number, Leadership>, mayAnswer: Rule) {
    this.#node = node;
    this.#terms = terms;
    this.#mayAnswer = mayAnswer;
    this.#saved = { term: 1, copy: { term: 1, writes: 0 }, ...Object(node.saved) };
    if (node.id === "n1" && terms.size === 0) this.#lead();
  }

  /** The writes that it has. */
  get writes(): readonly Applied[] {
    const { term, writes } = this.#saved.copy;
    return this.leadership?.writes ?? this.#terms.get(term)?.writes.slice(0, writes) ?? [];
  }

  readonly handlers: Handlers = {
    write: ({ key, times }) => {
      if (this.leadership !== null) this.#apply(this.leadership, key, times);
    },
    copy: ({ term, writes }, { src }) => {
      this.#advanceTo(term);
      if (term < this.#saved.term) return this.#node.send(src, { type: "refused", term: this.#saved.term });
      this.#keepIfNewer({ term, writes });
      this.#node.send(src, { type: "copied", term, writes });
    },
    copied: ({ term, writes }) => {
      if (this.leadership === null || term !== this.#saved.term || writes <= this.leadership.copied) return;
      this.#keepIfNewer({ term, writes });
      this.#release(this.leadership, writes);
    },
    refused: ({ term }) => this.#advanceTo(term),
    start_election: () => {
      this.#advanceTo(this.#saved.term + 1);
      this.#broadcast("request_vote");
    },
    request_vote: ({ term }, { src }) => {
      if (term <= this.#saved.term) return this.#node.send(src, { type: "refused", term: this.#saved.term });
      this.#advanceTo(term);
      this.#node.send(src, { type: "vote", ...this.#saved });
    },
    vote: ({ term, copy }) => {
      if (term !== this.#saved.term || this.#terms.has(term)) return;
      this.#keepIfNewer(copy);
      this.#lead();
    },
  };

  #lead(): void {
    const writes = [...this.writes];
    this.leadership = { leader: this.#node.id, writes, answered: [], waiting: [], copied: writes.length };
    this.#terms.set(this.#saved.term, this.leadership);
  }

  #apply(leadership: Leadership, key: Write["key"], times: number): void {
    const { writes, waiting, copied } = leadership;
    const added = Array.from({ length: times }, (_, at) => ({ key, index: writes.length + at + 1 }));
    const allowed = added.filter(({ index }) => this.#mayAnswer({ key, uncopied: index - copied }));
    writes.push(...added);
    waiting.push(...added.filter((write) => !allowed.includes(write)));
    this.#answer(leadership, allowed);
    this.#sendCopies();
  }

  /** Answers the oldest waiting writes, up to the first that the rule holds back. */
  #release(leadership: Leadership, copied: number): void {
    const { writes, waiting } = leadership;
    leadership.copied = copied;
    if (copied === writes.length) this.#resend?.cancel();
    const end = waiting.findIndex(({ key, index }) => !this.#mayAnswer({ key, uncopied: Math.max(0, index - copied) }));
    this.#answer(leadership, waiting.splice(0, end === -1 ? waiting.length : end));
  }

  #answer({ answered }: Leadership, writes: readonly Applied[]): void {
    answered.push(...writes);
    for (const [key, { length }] of Map.groupBy(writes, (write) => write.key))
      this.#node.send("c1", { type: "ok", key, times: length });
  }

  #sendCopies(): void {
    this.#broadcast("copy", { writes: this.writes.length });
    this.#resend?.cancel();
    this.#resend = this.#node.after(resendMs, () => this.#sendCopies());
  }

  #broadcast(type: string, fields = {}): void {
    const { id, ids } = this.#node;
    for (const to of ids) if (to !== id) this.#node.send(to, { type, term: this.#saved.term, ...fields });
  }

  #advanceTo(term: number): void {
    if (term <= this.#saved.term) return;
    this.leadership = null;
    this.#resend?.cancel();
    this.#saved = { ...this.#saved, term };
    this.#node.save(this.#saved);
  }

  #keepIfNewer(copy: Copy): void {
    const own = this.#saved.copy;
    if ((copy.term - own.term || copy.writes - own.writes) <= 0) return;
    this.#saved = { ...this.#saved, copy };
    this.#node.save(this.#saved);
  }
}
