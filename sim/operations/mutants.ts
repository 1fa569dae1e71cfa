/** Mutants that only an operator's actions expose. */

import { restoreRules } from "../../device/backup/rules.ts";
import { memberRules } from "../../device/replica/members.ts";
import { lawful, type Mutant } from "../laws.ts";
import { recordMutants } from "./event-log-mutants.ts";

/** Only campaigns offer them, since no experiment has such actions. */
export const operatorMutants: readonly Mutant[] = [
  {
    name: "takes-its-voters-from-a-file",
    section: "§4.4",
    consequence: "An edit of board.yaml changes the majority, and acknowledged writes vanish.",
    decision: "used {broken} as the initial members, although its disk lists {correct}",
    laws: { ...lawful, memberRules: { ...memberRules, foundersOf: (_stored, listed) => listed } },
  },
  {
    name: "gives-up-on-one-cards-word",
    section: "§3.8",
    consequence: "One board with an old spare disk makes a healthy majority erase its data.",
    decision: "gave up its data although no majority had worked without it",
    laws: { ...lawful, memberRules: { ...memberRules, mayGiveUpData: () => true } },
  },
  {
    name: "doubts-its-card-for-ever",
    section: "§3.8",
    consequence: "One board with an old spare disk stops a healthy cluster, even after it is switched off.",
    decision: "kept waiting although the board that had reported its data as stale was gone",
    laws: { ...lawful, memberRules: { ...memberRules, hasClaimEnded: () => false } },
  },
  {
    name: "restores-its-old-identity",
    section: "§3.8",
    consequence: "A board that missed a restore counts as a member of the restored cluster.",
    decision: "kept the identity {broken} over a restore",
    laws: { ...lawful, restoreRules: { ...restoreRules, identityOf: (drawn, former) => former ?? drawn } },
  },
  {
    name: "restores-its-old-tokens",
    section: "§3.8",
    consequence: "A restored cluster gives out fencing tokens that clients have had before.",
    decision: "continued a backup at entry {broken}, although the cluster had reached entry {1}",
    laws: { ...lawful, restoreRules: { ...restoreRules, firstIndex: (backupIndex) => backupIndex } },
  },
  {
    name: "recovers-from-any-survivor",
    section: "§3.6.1",
    consequence: "A recovery loses writes that a surviving board has.",
    decision: "chose a survivor without comparing the logs",
    laws: { ...lawful, restoreRules: { ...restoreRules, compareLogs: () => 0 } },
  },
  {
    name: "recovers-from-the-longest-log",
    section: "§3.6.1",
    consequence: "A deposed leader's log wins over that of a running board, and acknowledged writes vanish.",
    decision: "compared a running board's log by its length alone",
    laws: {
      ...lawful,
      restoreRules: { ...restoreRules, mayHaveBetterLog: (running, best) => running.lastIndex > best.lastIndex },
    },
  },
  {
    name: "takes-the-unreachable-for-dead",
    section: "§3.8",
    consequence: "A restore or a recovery behind a network partition creates a second cluster.",
    decision: "went on although the boards that did not answer could be a majority",
    laws: {
      ...lawful,
      restoreRules: {
        ...restoreRules,
        refuses: (kind) => kind !== "possibleMajority" && kind !== "possibleSecondCluster",
      },
    },
  },
  {
    name: "completes-every-interrupted-restore",
    section: "§3.8",
    consequence: "A later command undoes the writes that the former cluster has acknowledged since the interruption.",
    decision: "completed an interrupted restore although the former data was still in use",
    laws: { ...lawful, restoreRules: { ...restoreRules, completesInterrupted: () => true } },
  },
  {
    name: "serves-after-its-removal",
    section: "§4.2",
    consequence: "A removed board acknowledges records that the cluster never gets.",
    decision: "ignored the other boards' reports of its removal",
    laws: { ...lawful, memberRules: { ...memberRules, isRemoved: (byOwnLog) => byOwnLog } },
  },
  {
    name: "serves-beside-its-successor",
    section: "§3.8",
    consequence: "Boards that missed a restore acknowledge writes that the restored cluster never gets.",
    decision: "ignored the cluster that had replaced its own",
    laws: { ...lawful, memberRules: { ...memberRules, replaces: () => false } },
  },
  {
    name: "lets-two-restores-serve",
    section: "§3.8",
    consequence: "Two restores of one backup both acknowledge writes, although they see each other.",
    decision: "ignored a later restore because its own cluster was restored too",
    laws: {
      ...lawful,
      memberRules: {
        ...memberRules,
        replaces: (later, former) => former?.lineage === undefined && memberRules.replaces(later, former),
      },
    },
  },
  {
    name: "yields-to-replaced-boards",
    section: "§3.8",
    consequence: "A recovered cluster stops serving when a majority of the former boards returns.",
    decision: "counted the boards of the cluster that its own had replaced as a majority against it",
    laws: {
      ...lawful,
      memberRules: { ...memberRules, isOutnumbered: (strangers, _replaced, boards) => 2 * strangers > boards },
    },
  },
  {
    name: "yields-to-a-stray-disk",
    section: "§3.8",
    consequence: "One disk from a rehearsed restore stops a healthy cluster for good.",
    decision: "took one disk of a restored cluster for a successor with a quorum",
    laws: { ...lawful, memberRules: { ...memberRules, yieldsTo: () => true } },
  },
  {
    name: "ignores-a-reported-successor",
    section: "§3.8",
    consequence: "A majority of a replaced cluster serves, because only another board has seen the successor.",
    decision: "ignored another member's report that their cluster was replaced",
    laws: { ...lawful, memberRules: { ...memberRules, takesReportedSuccessor: () => false } },
  },
  {
    name: "stops-before-it-stores-why",
    section: "§3.8",
    consequence: "A removed or replaced board closes its ports, and opens them again after a power cut.",
    decision: "stopped serving before the reason was on its disk",
    laws: { ...lawful, memberRules: { ...memberRules, exclusionInEffect: (_durable, latest) => latest } },
  },
  ...recordMutants,
];
