/** Configurations without `pinned`, as a host may write them or have them on its disk. */

import * as core from "../index.ts";
import type { Configuration, Entry } from "./types.ts";

/** The configuration with all its fields. */
export function completeConfiguration(configuration: Configuration): core.Configuration {
  return { ...configuration, pinned: configuration.pinned ?? [] };
}

/** The entry with a complete configuration, if it has one. */
export function completeEntry(entry: Entry): core.Entry {
  return entry.kind === "configuration"
    ? { ...entry, configuration: completeConfiguration(entry.configuration) }
    : entry;
}

/** Whether a decision needs a majority of both the old and the new voters (§4.3). */
export function isJoint(configuration: Configuration): boolean {
  return core.isJoint(completeConfiguration(configuration));
}

/** Whether a member is a voter of either half. */
export function isVoter(configuration: Configuration, member: core.MemberId): boolean {
  return core.isVoter(completeConfiguration(configuration), member);
}

/** Whether a member receives the log: as a voter of either half, or as a learner. */
export function isMember(configuration: Configuration, member: core.MemberId): boolean {
  return core.isMember(completeConfiguration(configuration), member);
}

/** All members that receive the log; sorted. */
export function membersOf(configuration: Configuration): readonly core.MemberId[] {
  return core.membersOf(completeConfiguration(configuration));
}
