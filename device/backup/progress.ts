/** Finds the older copies among the cards of stopped boards. Running boards doubt such a card, so it cannot vote. */

import { settledIdOf } from "../founding.ts";
import type { MemberId } from "../raft/index.ts";
import { cardRules } from "../replica/cards/rules.ts";
import { type Sighting, Witness } from "../replica/cards/witness.ts";
import { type Disk, success } from "../storage/disk.ts";
import type { RecoveryResult } from "../storage/recovery.ts";
import { type Task, wait } from "../storage/task.ts";

/** How far a card has come, and how far it has seen the other members' cards come. */
export type Progress = {
  readonly member: MemberId;
  readonly saved: number;
  readonly sightings: ReadonlyMap<MemberId, Sighting>;
};

/** Reads the progress of the log that was recovered from `disk`. */
export function* readProgress(disk: Disk, { boot, log }: Extract<RecoveryResult, { kind: "valid" }>): Task<Progress> {
  const founding = settledIdOf(log.replay.founding);
  if (founding === null) return { member: boot.member, saved: 0, sightings: new Map() };
  const witness = new Witness(disk);
  yield* wait<null>((done) => witness.load(() => done(success)));
  return { member: boot.member, saved: log.progress, sightings: witness.sightingsIn(founding) };
}

/** Whether one of the `cards` of the same cluster has seen a later state of this one. */
export function isOlderCopy({ member, saved }: Progress, cards: readonly Progress[]): boolean {
  return cards.some(({ sightings }) => cardRules.hasGoneBack(saved, sightings.get(member)?.saved ?? 0));
}
