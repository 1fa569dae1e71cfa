/**
 * Mutants: one rule broken on purpose. The simulator must catch each of them; this shows that a run without a violation
 * is meaningful.
 */

import { type SessionRules, sessionRules } from "../device/machine/sessions.ts";
import { type LogIndex, type MemberId, type Rules, rules } from "../device/raft/index.ts";
import { type MemberRules, memberRules } from "../device/replica/members.ts";
import type { Replication } from "../hardware/model.ts";
import { directoryMutants } from "./directory-mutants.ts";
import { appliesTo, consensus, type Laws, lawful, type Mutant } from "./laws.ts";
import { operatorMutants } from "./operations/mutants.ts";
import { pullMutants } from "./pull-mutants.ts";
import { simServices } from "./services/services.ts";

/** Rules of a board that keeps the match indexes of its earlier terms as leader. */
function remembersMatchIndexes(): Rules {
  const remembered = new Map<MemberId, LogIndex>();
  return {
    ...rules,
    matchIndexAtElection: (follower) => remembered.get(follower) ?? 0,
    matchIndexAfter(follower, matchIndex, acknowledged) {
      remembered.set(follower, Math.max(matchIndex, acknowledged));
      return Math.max(matchIndex, acknowledged);
    },
  };
}

/** Replaces rules of sessions. */
function sessions(broken: Partial<SessionRules>): Laws {
  return { ...lawful, sessionRules: { ...sessionRules, ...broken } };
}

/** Replaces rules of membership. */
function membership(broken: Partial<MemberRules>): Laws {
  return { ...lawful, memberRules: { ...memberRules, ...broken } };
}

/** All mutants: those of Raft and its sessions, then those of the services. */
export const mutants: readonly Mutant[] = [
  {
    name: "votes-without-looking-at-the-log",
    section: "§3.6.1",
    consequence: "A board that lacks committed entries becomes leader and overwrites them.",
    decision:
      "accepted a candidate whose log ended at entry {1} of term {0}, although its own was newer, with entry {3} of term {2}",
    laws: consensus({ isLogUpToDate: () => true }),
  },
  {
    name: "votes-twice-in-a-term",
    section: "§3.4",
    consequence: "Two candidates get a majority each, and the term has two leaders.",
    decision: "treated its vote as free for {1}, although it had voted for {0} in the same term",
    laws: consensus({ isVoteFree: () => true }),
  },
  {
    name: "forgets-its-vote-at-restart",
    section: "§3.8",
    consequence: "A board that restarts votes again in the same term, for another candidate.",
    decision: "saved term {0} on its disk, but not its vote for {1}",
    laws: consensus({ hardStateToSave: (term) => ({ term, votedFor: null }) }),
  },
  {
    name: "forgets-its-term",
    section: "§3.8",
    consequence: "A board that restarts returns to an earlier term, in which it has already voted.",
    decision: "did not save term {0} on its disk",
    laws: consensus({ hardStateToSave: (_term, votedFor) => ({ term: 0, votedFor }) }),
  },
  {
    name: "acknowledges-before-durable",
    section: "§3.8",
    consequence: "A leader counts entries that a power cut then takes away.",
    decision: "sent a message without waiting until its disk had what the message relied on",
    laws: consensus({ mustBeDurableFirst: () => false }),
  },
  {
    name: "counts-itself-before-durable",
    section: "§10.2.1",
    consequence: "A leader commits what only a minority has on disk, itself not among them.",
    decision: "counted itself as a copy of the entries up to {1}, although its disk had them only up to {0}",
    laws: consensus({ leaderMatchIndex: (_durableIndex, lastIndex) => lastIndex }),
  },
  {
    name: "commits-an-old-term-by-counting",
    section: "§3.6.2",
    consequence: "An entry on a majority counts as committed, but a later leader overwrites it (Figure 3.7).",
    decision:
      "committed an entry of term {0} by counting its copies, although it led in term {1} and may count only entries of that term",
    laws: consensus({ mayCommitByCounting: (entryTerm) => entryTerm !== null }),
  },
  {
    name: "skips-the-consistency-check",
    section: "§3.5",
    consequence: "A follower appends new entries after old ones that its leader does not have.",
    decision: "continued its log after an entry of term {0}, although the leader's entry in that place was of term {1}",
    laws: consensus({ isConsistent: (termAtPrev) => termAtPrev !== null }),
  },
  {
    name: "truncates-without-a-conflict",
    section: "§3.5",
    // With pull, a late answer has no effect, and a current one starts at the first conflict.
    replication: "push",
    consequence: "A late message makes a follower remove entries that it has acknowledged.",
    decision: "cut its log at an entry of term {0} that the leader had too",
    laws: consensus({ isConflict: () => true }),
  },
  {
    name: "takes-half-for-a-majority",
    section: "§3.4",
    consequence: "Two halves of the cluster decide without a board in common.",
    decision: "took {broken} of {0} boards for a majority, which needs {correct}",
    laws: consensus({ majorityOf: (count) => Math.max(1, Math.floor(count / 2)) }),
  },
  {
    name: "answers-before-commit",
    section: "§3.5",
    consequence: "A write is acknowledged although the next leader may never have received it.",
    decision:
      "was ready to apply and answer the entries up to {broken}, although it knew only those up to {correct} to be committed",
    laws: consensus({ appliableIndex: (commitIndex, durableIndex) => Math.max(commitIndex, durableIndex) }),
  },
  {
    name: "reads-at-an-old-leader-without-asking",
    section: "§6.4",
    consequence: "A leader that has not noticed its replacement returns stale values.",
    decision: "answered a read without asking a majority whether it still led",
    laws: consensus({ mayAnswerAlone: () => true }),
  },
  {
    name: "reads-at-a-new-leader-before-its-first-commit",
    section: "§6.4",
    consequence: "A new leader that does not know the commit index yet returns values without acknowledged writes.",
    decision: "served reads as the new leader of term {1}, before it had learned which entries were committed",
    laws: consensus({ mayServeReads: () => true }),
  },
  {
    name: "does-not-step-down-on-a-higher-term",
    section: "§3.3",
    consequence: "An old leader remains leader in a term that has another leader.",
    decision: "remained leader although it had learned of a later term",
    laws: consensus({ mustStepDown: (role) => role !== "leader" }),
  },
  {
    name: "applies-a-retry-twice",
    section: "§6.3",
    consequence: "A request that a client repeats is executed twice.",
    decision: "took a client's repeated request for a new one",
    laws: sessions({ isRepeat: () => false }),
  },
  {
    name: "remembers-only-the-latest-answer",
    section: "§6.3",
    consequence: "A client with several pending requests repeats an earlier one, which is executed twice.",
    decision: "took a client's repeated request for a new one, because it was not that client's latest",
    laws: sessions({
      isRepeat: ({ answers }, request) => answers.has(request) && request === Math.max(...answers.keys()),
    }),
  },
  {
    name: "forgets-the-first-pending-answer",
    section: "§6.3",
    consequence: "A request is executed twice if its answer was lost and the client sent others meanwhile.",
    decision: "forgot its answer to request {0} of a client that was still waiting for it",
    laws: sessions({ isAnswerNeeded: (request, firstPending) => request > firstPending }),
  },
  {
    name: "refuses-overtaken-requests",
    section: "§6.3",
    consequence: "A request that arrives after a later one of the same client is never executed.",
    decision: "refused a client's request {1}, because a later one had arrived first",
    laws: sessions({
      isStale: ({ answers, firstPending }, request) =>
        request < firstPending || (!answers.has(request) && request < Math.max(...answers.keys())),
    }),
  },
  {
    name: "counts-only-the-new-half-in-joint-consensus",
    section: "§4.3",
    consequence: "Old and new voters decide independently of each other while the cluster changes.",
    decision: "counted only the new members for a majority during a membership change, and not the old ones too",
    laws: consensus({ quorumGroups: (configuration) => [configuration.voters] }),
  },
  {
    name: "allows-two-changes-at-once",
    section: "§4.1",
    consequence: "Two changes of one board each make a change of two, and majorities no longer overlap.",
    decision: "allowed a membership change before the previous change and an entry of its own term were both committed",
    laws: consensus({ mayChangeConfiguration: () => true }),
  },
  {
    name: "snapshots-without-sessions",
    section: "§6.3",
    consequence: "A board that starts from a snapshot applies a repeated request again.",
    decision: "left the clients' sessions out of a snapshot",
    laws: sessions({ snapshotSessions: () => [] }),
  },
  {
    name: "snapshots-without-configuration",
    section: "§5.1",
    consequence: "A board that starts from a snapshot asks the wrong boards for a majority.",
    decision: "wrote the cluster's initial members into a snapshot, instead of those in force at its last entry",
    laws: consensus({ snapshotConfiguration: (_atSnapshot, initial) => initial }),
  },
  {
    name: "leases-that-ignore-clock-drift",
    section: "§6.4.1",
    consequence: "A leader with a slow clock still uses its lease after another leader was elected.",
    decision: "took a lease for answering reads alone, and left no margin for clocks that run at different speeds",
    laws: consensus({ leaseUntil: (roundStartedAt, electionTimeoutMinUs) => roundStartedAt + electionTimeoutMinUs }),
  },
  {
    name: "commits-beyond-what-was-verified",
    section: "§3.5",
    consequence: "A follower applies old entries of its own that its leader does not have.",
    decision:
      "took its entries up to {broken} for committed, although it had compared only those up to {1} with the leader's",
    laws: consensus({
      followerCommitIndex: (leaderCommit, _verifiedIndex, lastIndex) => Math.min(leaderCommit, lastIndex),
    }),
  },
  {
    name: "promotes-demoted-boards",
    section: "§4.2.1",
    consequence: "A voter that an operator has demoted immediately votes again.",
    decision: "allowed {1} to become a voter again, although an operator had demoted it",
    laws: membership({ mayPromote: () => true }),
  },
  {
    name: "admits-removed-boards",
    section: "§4.2.3",
    consequence: "A board that an operator has removed joins again by itself.",
    decision: "allowed {1} to join again, although an operator had removed it",
    laws: membership({ mayJoin: () => true }),
  },
  {
    name: "remembers-match-indexes",
    section: "§3.5",
    consequence: "A board that leads again counts entries that its followers have replaced since.",
    decision: "began to lead and assumed from an earlier term that {0} still had the entries up to {broken}",
    laws: { ...lawful, rules: remembersMatchIndexes },
  },
  {
    name: "votes-for-the-longer-log",
    section: "§3.6.1",
    consequence: "A log full of entries that were never committed wins against one that has the committed ones.",
    decision:
      "compared logs only by length: a candidate's ended at entry {1} of term {0}, and its own at entry {3} of term {2}",
    laws: consensus({
      isLogUpToDate: (_candidateTerm, candidateIndex, _ownTerm, ownIndex) => candidateIndex >= ownIndex,
    }),
  },
  {
    name: "acknowledges-its-whole-log",
    section: "§3.5",
    replication: "push",
    consequence: "A leader counts old entries of a follower that differ from its own.",
    decision:
      "acknowledged the entries up to {broken}, although it had compared only those up to {correct} with the leader's",
    laws: consensus({ acknowledgedIndex: (_verifiedIndex, lastIndex) => lastIndex }),
  },
  {
    name: "acknowledges-one-entry-too-many",
    section: "§3.5",
    replication: "push",
    consequence: "A leader counts an entry that the follower has not received, or has from another leader.",
    decision: "acknowledged entry {broken}, although it had compared only those up to {correct} with the leader's",
    laws: consensus({ acknowledgedIndex: (verifiedIndex, lastIndex) => Math.min(verifiedIndex + 1, lastIndex) }),
  },
  {
    name: "trusts-a-truncated-save",
    section: "§3.8",
    // With pull, a follower requests entries only while no save is pending.
    replication: "push",
    consequence: "Entries that replaced others count as durable while only the old ones are on the disk.",
    decision: "cut its log at entry {1}, and still relied on a save of the removed entries",
    laws: consensus({ savedIndexAfterTruncation: (savedIndex) => savedIndex }),
  },
  {
    name: "a-save-covers-later-entries",
    section: "§3.8",
    consequence: "A leader commits an entry before its own disk holds it.",
    decision: "took its entries up to {broken} for saved, although its disk had written only those up to {correct}",
    laws: consensus({ durableIndexAfterSave: (_savedIndex, lastIndex) => lastIndex }),
  },
  {
    name: "obeys-a-replaced-leader",
    section: "§3.3",
    consequence: "Late messages of an earlier term change the logs of boards that follow a new leader.",
    decision: "accepted a message of term {0}, although it was in term {1} already",
    laws: consensus({ isEarlierTerm: () => false }),
  },
  {
    name: "replaces-its-log-by-any-snapshot",
    section: "§5.1",
    consequence: "A late snapshot removes entries that a follower has acknowledged.",
    decision: "discarded its log for a snapshot whose last entry it already had",
    laws: consensus({ isLogKept: () => false }),
  },
  {
    name: "mixes-parts-of-two-snapshots",
    section: "§5.1",
    consequence: "A follower builds a state that never existed, because the leader changed during the transfer.",
    decision: "took parts of two different snapshots for parts of one",
    laws: consensus({ isSameSnapshot: () => true }),
  },
  {
    name: "continues-a-lost-transfer",
    section: "§5.1",
    consequence: "A follower that restarted during a transfer gets parts that it cannot use.",
    decision: "continued to send a snapshot to a follower that had lost its first parts",
    laws: consensus({ hasLostParts: () => false }),
  },
  {
    name: "snapshots-with-the-latest-configuration",
    section: "§5.1",
    consequence: "A board that starts from a snapshot follows a membership change that was never committed.",
    decision: "wrote its latest members into a snapshot, instead of those in force at the snapshot's last entry",
    laws: consensus({ snapshotConfiguration: (_atSnapshot, _initial, latest) => latest }),
  },
  {
    name: "keeps-a-removed-configuration",
    section: "§4.1",
    consequence: "A board asks the wrong voters for a majority after its log lost a membership change.",
    decision: "kept the membership change in entry {0}, although it cut that entry from its log",
    laws: consensus({ isConfigurationRemoved: () => false }),
  },
  {
    name: "answers-reads-before-applying",
    section: "§6.4",
    consequence: "A board answers a read from a state that lacks acknowledged writes.",
    decision: "answered a read that needed entry {0}, although it had applied only the entries up to {1}",
    laws: consensus({ isReadApplied: () => true }),
  },
  {
    name: "any-answer-confirms-the-latest-round",
    section: "§6.4",
    consequence: "Late answers to an earlier heartbeat confirm a leader that was replaced meanwhile.",
    decision: "took an answer to its heartbeat round {0} for an answer to the later round {1}",
    laws: consensus({ confirmedRound: (_answeredRound, latestRound) => latestRound }),
  },
  {
    name: "keeps-its-lease-on-transfer",
    section: "§6.4.1",
    consequence: "A leader that handed over still answers from its lease, while its successor accepts writes.",
    decision: "kept its lease for answering reads alone, although it had asked a successor to take over",
    laws: consensus({ isLeaseForfeited: () => false }),
  },
  {
    name: "leases-from-the-answer",
    section: "§6.4.1",
    consequence: "A lease that starts with the last answer is still in use when the followers may vote again.",
    decision: "counted its lease from the last answer to a heartbeat, instead of from when it had sent that heartbeat",
    laws: consensus({
      leaseUntil: (_roundStartedAt, electionTimeoutMinUs, clockDriftMaxPpm, answeredAt) =>
        rules.leaseUntil(answeredAt, electionTimeoutMinUs, clockDriftMaxPpm, answeredAt),
    }),
  },
  {
    name: "forgets-a-lease-at-restart",
    section: "§6.4.1",
    consequence: "A board that restarts helps to replace a leader whose lease it has just renewed.",
    decision: "started and was ready to vote at once, although a leader's lease might still depend on it not voting",
    laws: consensus({ isLeaderProtectedAtStart: () => false }),
  },
  {
    name: "snapshots-sessions-without-answers",
    section: "§6.3",
    consequence: "A board that starts from a snapshot executes requests again that were already answered.",
    decision: "left its answers to clients out of a snapshot",
    laws: sessions({
      snapshotSessions: (all) =>
        sessionRules.snapshotSessions(Array.from(all, (session) => ({ ...session, answers: new Map() }))),
    }),
  },
  {
    name: "leads-on-after-a-restart",
    section: "§3.3",
    consequence: "A leader that lost entries in a power cut creates others with the same index and term (KAFKA-10527).",
    decision: "restarted as a leader, without an election",
    laws: consensus({ leadsAfterRestart: (hasVotedForItself) => hasVotedForItself }),
  },
  {
    name: "never-resigns",
    section: "§6.2",
    consequence: "A leader without a majority keeps the boards on its side from finding the next one (KAFKA-13621).",
    decision: "remained leader although no majority had answered it for an election timeout",
    laws: consensus({ mustLeaderResign: () => false }),
  },
  {
    name: "skips-the-entry-after-a-snapshot",
    section: "§5.1",
    consequence:
      "A board that installs a snapshot takes its end for one entry too late, and never applies that entry (KAFKA-14618).",
    decision: "took entry {broken} for applied, although its snapshot ended at entry {correct}",
    laws: consensus({ appliedIndexAfterSnapshot: (snapshotIndex) => snapshotIndex + 1 }),
  },
  {
    name: "promotes-only-complete-logs",
    section: "§4.2.1",
    consequence: "A board with a slower disk stays a learner for as long as clients write.",
    decision: "refused a vote to a learner that had the entries up to {0} of {1}",
    laws: consensus({ isCaughtUp: (matchIndex, lastIndex) => matchIndex >= lastIndex }),
  },
  {
    name: "compacts-during-a-transfer",
    section: "§5.1",
    consequence: "A slow follower gets one snapshot after another for as long as clients write.",
    decision: "did not keep the entries that a follower needed after its snapshot",
    laws: consensus({ mustKeepEntries: () => false }),
  },
  {
    name: "resigns-during-a-snapshot",
    section: "§6.2",
    consequence: "A leader whose majority includes a board that gets a long snapshot steps down again and again.",
    decision: "did not count the replies of a follower that was getting its snapshot",
    laws: consensus({ countsAsActive: (isGettingSnapshot) => !isGettingSnapshot }),
  },
  {
    name: "resumes-its-lease-after-a-transfer",
    section: "§6.4.1",
    consequence: "A late request to campaign elects a successor while the old leader answers from its lease.",
    decision: "used its lease again after an abandoned transfer, although its request to campaign could still arrive",
    laws: consensus({ mayResumeLease: (isTransferOver) => isTransferOver }),
  },
  ...directoryMutants,
  ...pullMutants,
  ...simServices.flatMap((service) => service.mutants.map((mutant) => ({ ...mutant, service: service.name }))),
];

/** Those that an experiment can expose, and those that only a campaign can. */
export const allMutants: readonly Mutant[] = [...mutants, ...operatorMutants];

/** The mutants whose rules exist with this kind of replication; all without one. */
export function mutantsFor(replication: Replication | undefined): readonly Mutant[] {
  return allMutants.filter((mutant) => replication === undefined || appliesTo(mutant, replication));
}

/** The mutant of that name, or `undefined`. */
export function mutantNamed(name: string): Mutant | undefined {
  return allMutants.find((mutant) => mutant.name === name);
}
