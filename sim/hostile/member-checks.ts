/** Checks the changes of members that leaders append (§4). */

import type { Configuration, Entry, LogIndex, MemberId, Target } from "../../device/raft/index.ts";
import { checkMemberChange } from "../checks/member-change-checks.ts";
import { report } from "./broken.ts";
import { type Prefix, upTo } from "./prefix.ts";

/** Checks that every majority of a new configuration overlaps those that may still decide. */
export function checkChange(log: Prefix, entry: Extract<Entry, { kind: "configuration" }>, commit: LogIndex): void {
  const [before, next] = [log.configuration, entry.configuration];
  const broken = checkMemberChange({ index: log.configurationIndex, configuration: before }, entry, commit);
  if (broken !== null) report(broken.invariant, broken.detail);
  if (next.voters.length === 0) report("configuration safety", `change ${entry.index} leaves no voter`);
  if (before.votersOutgoing.length > 0) {
    checkTarget({ ...before, learners: futureLearners(before) }, next);
    if (next.votersOutgoing.length > 0) report("configuration safety", `change ${entry.index} is joint again`);
  } else if (next.votersOutgoing.length > 0) {
    if (areSame(next.votersOutgoing, before.voters)) return;
    report("configuration safety", `the old half of change ${entry.index} is not the voters in force`);
  } else if (!areSame(next.voters, before.voters) && upTo(log, commit).term !== entry.term) {
    // A change of an earlier leader, which this log lacks, could still be committed.
    report("one change of members at a time", `change ${entry.index} before a commit in term ${entry.term}`);
  }
}

/** Checks that a configuration leads to the members that were requested. */
export function checkTarget({ voters, learners, pinned = [] }: Target, next: Configuration): void {
  if (areSame(next.voters, voters) && areSame(futureLearners(next), learners) && areSame(next.pinned, pinned)) return;
  const detail = `it was asked for voters [${voters.join(", ")}] and learners [${learners.join(", ")}]`;
  report("a request has the effect that it asks for", `${detail}, and appends ${JSON.stringify(next)}`);
}

function futureLearners({ learners, learnersNext }: Configuration): readonly MemberId[] {
  return [...learners, ...learnersNext];
}

function areSame(one: readonly MemberId[], other: readonly MemberId[]): boolean {
  return one.toSorted().join() === other.toSorted().join();
}
