/** For each mutant, the built-in experiment in which a client observes the damage. */

/** How a broken rule affects a client. */
export type Damage = {
  /** The built-in experiment that shows the damage. */
  readonly experiment: string;
  /** What the client observes, as one sentence. */
  readonly observed: string;
};

const damages: Readonly<Record<string, Damage>> = {
  "votes-without-looking-at-the-log": {
    experiment: "left-behind",
    observed: "Text that was appended and acknowledged is gone after the election.",
  },
  "acknowledges-before-durable": {
    experiment: "slow-cards",
    observed: "Text that was appended and acknowledged is gone after a power cut.",
  },
  "counts-itself-before-durable": {
    experiment: "left-behind",
    observed: "Text that was appended and acknowledged is gone after the leader restarts.",
  },
  "commits-an-old-term-by-counting": {
    experiment: "figure-8",
    observed: "Appended text appears in one order, and later in another.",
  },
  "skips-the-consistency-check": {
    experiment: "figure-8",
    observed: "Boards hold different values: the answer changes with the leader.",
  },
  "takes-half-for-a-majority": {
    experiment: "trunk-split",
    observed: "Each side of the cut counts on its own, and a client sees a number fall that only rises.",
  },
  "answers-before-commit": {
    experiment: "slow-leader",
    observed: "A write that was acknowledged is gone when the next leader answers.",
  },
  "reads-at-an-old-leader-without-asking": {
    experiment: "slow-leader",
    observed: "A read returns a value that was overwritten before it began.",
  },
  "reads-at-a-new-leader-before-its-first-commit": {
    experiment: "slow-cards",
    observed: "A read returns less than was acknowledged before it began.",
  },
  "applies-a-retry-twice": {
    experiment: "slow-cards",
    observed: "Text that a client appended once appears twice.",
  },
  "counts-only-the-new-half-in-joint-consensus": {
    experiment: "members-during-split",
    observed: "Two boards go on alone, and what they acknowledge is unknown to the other three.",
  },
  "allows-two-changes-at-once": {
    experiment: "members-during-split",
    observed: "Two boards go on alone, and what they acknowledge is unknown to the other three.",
  },
  "snapshots-without-sessions": {
    experiment: "smaller-cluster",
    observed: "The board that returned with a snapshot leads, and answers without what came after the snapshot.",
  },
  "snapshots-without-configuration": {
    experiment: "smaller-cluster",
    observed: "A board leads with the help of boards that have left, beside the real leader.",
  },
  "leases-that-ignore-clock-drift": {
    experiment: "slow-leader",
    observed: "A read returns a value that was overwritten before it began.",
  },
  "commits-beyond-what-was-verified": {
    experiment: "figure-8",
    observed: "Boards hold different values: the answer changes with the leader.",
  },
  "syncs-without-asking": {
    experiment: "zookeeper-follower-cut",
    observed: "A read after `sync` returns a value that was overwritten before it began.",
  },
  "answers-before-the-log": {
    experiment: "cache-majority",
    observed: "An increment that was acknowledged is gone when the cache's next leader answers.",
  },
};

/** The damage of a mutant; `null` if no built-in experiment shows any. */
export function damageOf(mutant: string): Damage | null {
  return damages[mutant] ?? null;
}
