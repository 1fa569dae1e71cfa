/** Mutants of the rules by which boards trust each other's data directories. Only runs with a bad disk can catch them. */

import { memberRules } from "../device/replica/members.ts";
import { lawful, type Mutant } from "./laws.ts";

/** The mutants of `device/replica/data-directory/rules.ts`. */
export const directoryMutants: readonly Mutant[] = [
  {
    name: "knows-its-cluster-by-name",
    section: "§3.8",
    consequence: "A board from an earlier cluster counts as a member, and its data mixes with that of the others.",
    decision: "exchanged messages with a board whose data belongs to another cluster of the same name",
    laws: { ...lawful, memberRules: { ...memberRules, isSameCluster: () => true } },
  },
  {
    name: "trusts-a-restored-card",
    section: "§3.8",
    consequence: "A board with a stale copy of its data helps to elect a leader that lacks acknowledged writes.",
    decision: "trusted a board whose disk ends at record {0}, although it had seen that disk at record {1}",
    laws: { ...lawful, memberRules: { ...memberRules, hasGoneBack: () => false } },
  },
  {
    name: "settles-its-identity-alone",
    section: "§3.8",
    consequence: "The next leader of a new cluster draws another identity, and the first one is kept out for ever.",
    decision: "made the cluster's identity final before entry {0} was committed",
    laws: { ...lawful, memberRules: { ...memberRules, maySettleIdentity: () => true } },
  },
];
