/** Mutants that only an owner's actions expose. */

import { restoreRules } from "../../device/backup/rules.ts";
import { memberRules } from "../../device/replica/members.ts";
import { lawful, type Mutant } from "../laws.ts";

/** Only campaigns offer them, since no experiment has such actions. */
export const ownerMutants: readonly Mutant[] = [
  {
    name: "takes-its-voters-from-a-file",
    section: "§4.4",
    consequence: "An edit of board.yaml changes the majority, and acknowledged writes vanish.",
    decision: "took {broken} for the founders, although its card names {correct}",
    laws: { ...lawful, memberRules: { ...memberRules, foundersOf: (_stored, listed) => listed } },
  },
  {
    name: "gives-up-on-one-cards-word",
    section: "§3.8",
    consequence: "One card from a drawer makes a healthy majority erase its data.",
    decision: "gave up its data although no majority had worked without it",
    laws: { ...lawful, memberRules: { ...memberRules, mayGiveUpData: () => true } },
  },
  {
    name: "doubts-its-card-for-ever",
    section: "§3.8",
    consequence: "One card from a drawer stops a healthy cluster, even after it is taken out.",
    decision: "kept waiting although the board that had doubted its card was gone",
    laws: { ...lawful, memberRules: { ...memberRules, hasClaimEnded: () => false } },
  },
  {
    name: "counts-the-absent-as-updated",
    section: "§4",
    consequence: "A member of an earlier release that starts late can never follow again.",
    decision: "assumed that an absent member reads every format",
    laws: { ...lawful, memberRules: { ...memberRules, formatOfMember: (reported) => reported ?? Infinity } },
  },
  {
    name: "restores-its-old-identity",
    section: "§3.8",
    consequence: "A card that missed a restore counts as a member of the restored cluster.",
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
    consequence: "A recovery loses writes that a surviving card has.",
    decision: "chose a survivor without comparing the logs",
    laws: { ...lawful, restoreRules: { ...restoreRules, compareLogs: () => 0 } },
  },
];
