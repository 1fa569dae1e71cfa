/** Decides whether a new cluster may replace the present one, and where its log begins. */

import { type ClusterIdentity, lineageOf } from "../cluster-identity.ts";
import { type LogIndex, simpleConfiguration } from "../raft/index.ts";
import type { NewCluster, Origin } from "./backup.ts";
import type { InspectedDirectory, UsedDirectory } from "./read-directory.ts";
import { firstIndexMax, type RestoreRules, restoreRules } from "./rules.ts";
import { membersOn, type Refusal, type RunningBoard, runningElsewhere, type Survey, unknownBoards } from "./survey.ts";
import { hasMajority } from "./survivors.ts";

/** What a new cluster follows. */
export type Past = {
  readonly origin: Origin;
  /** The data directories that are replaced. */
  readonly directories: readonly InspectedDirectory[];
  /** The highest index that is known from elsewhere: from `--above`, or from earlier restores. */
  readonly usedIndex: LogIndex;
  /** On the wall clock. */
  readonly nowMs: number;
};

/** Refuses if the boards that keep their data could serve beside the new cluster. `directories` are those that it replaces. */
export function checkNoSecondCluster(
  survey: Survey,
  directories: readonly InspectedDirectory[],
  rules: RestoreRules = restoreRules,
): Refusal | null {
  const running = runningElsewhere(survey);
  const members = running.map(({ member }) => member);
  const canElect = running.some(({ voters }) => hasMajority(simpleConfiguration(voters), members));
  if (canElect && rules.refuses("secondCluster")) return { kind: "secondCluster", members };

  const unknown = unknownBoards(survey);
  if (unknown.length === 0) return null;
  const configurations = [
    ...[...survey.statuses.values()].flatMap(({ voters }) => (voters.length > 0 ? simpleConfiguration(voters) : [])),
    ...directories.flatMap((directory) => (directory.kind === "used" ? (directory.configuration ?? []) : [])),
  ];
  // The known configurations may be outdated, so half of all boards count as a majority too.
  const isHalf = 2 * (unknown.length + running.length) >= survey.founders.length + survey.absent.length;
  const mayElect =
    isHalf || configurations.some((each) => hasMajority(each, [...members, ...membersOn(unknown, each)]));
  return mayElect && rules.refuses("possibleSecondCluster") ? { kind: "possibleSecondCluster", unknown } : null;
}

/**
 * Starts above all indexes and terms that are known to be used. Returns `null` if too few zxids would be left.
 *
 * @param founding the new identity: see `restoreRules.identityOf`
 */
export function chooseCluster(
  { cluster, founders, absent, statuses }: Survey,
  { origin, directories, usedIndex, nowMs }: Past,
  founding: string,
  rules: RestoreRules = restoreRules,
): NewCluster | null {
  const running = [...statuses.values()];
  const stopped = directories.filter((directory) => directory.kind === "used");
  // A cluster that was replaced must start above its successor, so that it replaces that in turn.
  const ofSuccessors = stopped.map(({ successor }) => successor?.founding.lineage?.index ?? 0);
  const lastIndex = Math.max(usedIndex, ...ofSuccessors, ...[...running, ...stopped].map((each) => each.lastIndex));
  const index = rules.firstIndex(origin.index, lastIndex, origin.timeMs === 0 ? 0 : nowMs - origin.timeMs);
  if (index > firstIndexMax) return null;
  const lastTerm = Math.max(
    origin.term,
    ...running.map(({ term }) => term),
    ...stopped.map((directory) => directory.lastTerm),
  );
  const lineage = lineageOf(index, [origin.founding ?? null, ...presentIdentities(running, stopped, absent)]);
  return { cluster, founding, lineage, index, term: lastTerm + 1, founders, absent };
}

/** The identities that the boards have now, which may differ from the backup's. `null` stands for an unknown one. */
function presentIdentities(
  running: readonly RunningBoard[],
  stopped: readonly UsedDirectory[],
  absent: readonly string[],
): readonly (ClusterIdentity | null)[] {
  const reported = running.filter(({ lastIndex }) => lastIndex > 0).map(({ founding: id }) => (id ? { id } : null));
  const known = [...reported, ...stopped.map(({ founding }) => founding)];
  return known.length === 0 && absent.length > 0 ? [null] : known;
}
