/** Decides whether a cluster has lost its majority for good, so that `recover` may continue from a survivor. */

import { settledIdOf } from "../cluster-identity.ts";
import { type MemberId, simpleConfiguration } from "../raft/index.ts";
import type { Task } from "../storage/task.ts";
import { isOlderCopy, type Progress, readProgress } from "./older-copies.ts";
import type { InspectedDirectory, UsedDirectory } from "./read-directory.ts";
import { type RestoreRules, restoreRules } from "./rules.ts";
import { membersOn, type Refusal, runningElsewhere, type Survey, unknownBoards } from "./survey.ts";
import { hasMajority } from "./survivors.ts";

/** The data from which a recovery would continue. */
export type Recovery = {
  /** This and `directories` are the result of `chooseSurvivor`. */
  readonly best: UsedDirectory;
  readonly directories: readonly InspectedDirectory[];
  /** The data directories that would be replaced, each named after its board. Copies have no vote. */
  readonly own: readonly InspectedDirectory[];
  /** Whether the operator has chosen the cluster with `--from`. */
  readonly isNamed: boolean;
};

/** `older`: the members that cannot vote, because their data is an older copy. */
export type RecoveryVerdict = { readonly refusal: Refusal | null; readonly older: readonly MemberId[] };

/**
 * Refuses to leave out a board that answers with other keys, whatever the operator says: its cluster may be serving. The same
 * holds for all absent boards if a standalone broker has other keys, since that hides their statuses.
 */
export function checkSameKeys(
  { founders, absent, otherKeys = [] }: Pick<Survey, "founders" | "absent" | "otherKeys">,
  rules: RestoreRules = restoreRules,
): Refusal | null {
  const machines = otherKeys.filter((machine) => !founders.includes(machine));
  if (machines.length === 0 || absent.length === 0 || !rules.refuses("otherKeys")) return null;
  return { kind: "otherKeys", machines };
}

/** Refuses while a board leads, unless `from` is not in its cluster: new boards may have bootstrapped an empty one. */
export function checkNoLeader({ statuses }: Survey, from?: string, rules: RestoreRules = restoreRules): Refusal | null {
  const [leader] = [...statuses.values()]
    .filter(({ role, replacedBy }) => role === "leader" && replacedBy === undefined)
    .filter(({ founding }) => from === undefined || statuses.get(from)?.founding === founding)
    .toSorted((one, other) => other.term - one.term);
  if (leader === undefined || !rules.refuses("workingMajority")) return null;
  return { kind: "workingMajority", leader };
}

/** Refuses if a majority may still have its data, or if a running board has a better log than `recovery.best`. */
export function* checkRecovery(
  survey: Survey,
  recovery: Recovery,
  rules: RestoreRules = restoreRules,
): Task<RecoveryVerdict> {
  const stopped: Progress[] = [];
  for (const directory of recovery.own) {
    const mayVote = directory.kind === "used" && !directory.isIncomplete && directory.boot.board === directory.name;
    if (mayVote && recovery.directories.includes(directory)) stopped.push(yield* readProgress(directory));
  }
  const older = stopped.filter((each) => isOlderCopy(each, stopped)).map(({ member }) => member);
  const refusals = [...refusalsOf(survey, recovery, { stopped, older }, rules)];
  return { refusal: refusals.find(({ kind }) => rules.refuses(kind)) ?? null, older };
}

type Votes = { readonly stopped: readonly Progress[]; readonly older: readonly MemberId[] };

function* refusalsOf(
  survey: Survey,
  { best, directories, own, isNamed }: Recovery,
  { stopped, older }: Votes,
  rules: RestoreRules,
): Iterable<Refusal> {
  if (!isNamed && best.boot.cluster !== survey.cluster) yield { kind: "otherCluster", best, expected: survey.cluster };

  const configuration = best.configuration ?? simpleConfiguration([...own.map(({ name }) => name), ...survey.absent]);
  const running = runningElsewhere(survey).filter(({ founding = null }) => founding === settledIdOf(best.founding));
  const members = [...stopped, ...running].map(({ member }) => member);
  const intact = members.filter((member) => !older.includes(member));
  // One replaced board stops all others, so their majority does not count.
  const [replacedBy] = directories.flatMap((each) => (each.kind === "used" ? (each.successor?.board ?? []) : []));
  if (replacedBy !== undefined && !isNamed) yield { kind: "replaced", best, by: replacedBy };
  if (replacedBy === undefined && hasMajority(configuration, intact)) yield { kind: "intactMajority", members: intact };

  const others = members.filter((member) => member !== best.boot.member);
  if (!isNamed && hasMajority(configuration, others)) yield { kind: "doubtedMajority", best };

  const unknown = unknownBoards(survey);
  const unseen = membersOn(unknown, configuration);
  if (unseen.length > 0 && hasMajority(configuration, [...intact, ...unseen]))
    yield { kind: "possibleMajority", unknown };

  const board = running.find((each) => rules.mayHaveBetterLog(each, best));
  if (board !== undefined) yield { kind: "betterLog", board };
}
