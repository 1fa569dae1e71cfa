/** Mutants of pull replication. */

import { consensus, type Mutant } from "./laws.ts";

const ofPull = { section: "fetches", replication: "pull" } as const;

/** Mutants of the rules that pull adds. Most are bugs that Kafka's Raft has had. */
export const pullMutants: readonly Mutant[] = [
  {
    ...ofPull,
    name: "counts-a-diverging-fetch",
    consequence: "A leader commits entries that the follower lacks, since it is about to truncate its own.",
    decision: "counted a follower as having its entries, although that follower's log differed from its own",
    laws: consensus({ isAcknowledgement: () => true }),
  },
  {
    ...ofPull,
    name: "commits-before-it-truncates",
    consequence: "A follower whose log diverges applies entries that were never committed (KAFKA-14704).",
    decision: "took its entries up to {broken} for committed, although its log differed from the leader's",
    laws: consensus({
      commitIndexAfterDivergence: (commitIndex, leaderCommit, lastIndex) =>
        Math.max(commitIndex, Math.min(leaderCommit, lastIndex)),
    }),
  },
  {
    ...ofPull,
    name: "answers-without-the-snapshot",
    consequence: "A follower never gets the state before the start of the leader's log (KAFKA-14240).",
    decision: "sent no snapshot to a follower that needed entries from before the start of its log",
    laws: consensus({ needsSnapshot: () => false }),
  },
  {
    ...ofPull,
    name: "waits-for-an-announcement",
    consequence:
      "A board that the leader's announcements miss never finds that leader, and keeps campaigning (KAFKA-17030).",
    decision: "had no leader, and did not ask the other boards for one",
    laws: consensus({ mustAskAround: () => false }),
  },
  {
    ...ofPull,
    name: "keeps-fetches-parked-at-a-commit",
    consequence: "Nothing is lost, but followers apply each entry up to a heartbeat interval late.",
    decision: "let a follower wait for the news that entry {0} was committed",
    laws: consensus({ isCommitNews: () => false }),
  },
];
