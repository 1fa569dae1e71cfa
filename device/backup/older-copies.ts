/** Finds the data directories that are older copies, and so cannot vote. */

import { settledIdOf } from "../cluster-identity.ts";
import type { MemberId } from "../raft/index.ts";
import { directoryRules } from "../replica/data-directory/rules.ts";
import { type Sighting, Witness } from "../replica/data-directory/witness.ts";
import { type Task, wait } from "../storage/task.ts";
import type { UsedDirectory } from "./read-directory.ts";

/** How much a member has saved, and how much it has seen the other members save. */
export type Progress = {
  readonly member: MemberId;
  readonly saved: number;
  readonly sightings: ReadonlyMap<MemberId, Sighting>;
};

/** Adds the stored sightings to a member's own progress. */
export function* readProgress({ disks, boot: { member }, founding, progress }: UsedDirectory): Task<Progress> {
  const id = settledIdOf(founding);
  if (id === null) return { member, saved: 0, sightings: new Map() };
  const witness = new Witness(disks.log);
  yield* wait((done) => witness.load(() => done({ ok: true, value: undefined })));
  return { member, saved: progress, sightings: witness.sightingsIn(id) };
}

/** Whether one of the `members` of the same cluster has seen a later state of this one. */
export function isOlderCopy({ member, saved }: Progress, members: readonly Progress[]): boolean {
  return members.some(({ sightings }) => directoryRules.hasGoneBack(saved, sightings.get(member)?.saved ?? 0));
}
