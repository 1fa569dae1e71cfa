/** Finds the older copies among the cards of stopped boards. Running boards doubt such a card, so it cannot vote. */

import { type Founding, settledIdOf } from "../../device/founding.ts";
import type { MemberId } from "../../device/raft/index.ts";
import { cardRules } from "../../device/replica/cards/rules.ts";
import { type Sighting, Witness } from "../../device/replica/cards/witness.ts";
import type { BootRecord, Disk } from "../../device/storage/index.ts";

/** How far a card has come, and how far it has seen the other members' cards come. */
type Progress = {
  readonly member: MemberId;
  readonly saved: number;
  readonly sightings: ReadonlyMap<MemberId, Sighting>;
};

type Log = { readonly boot: BootRecord; readonly founding: Founding | null; readonly progress: number };

/** Adds the sightings to the log that was recovered from `disk`. */
export async function readProgress(disk: Disk, { boot: { member }, founding, progress }: Log): Promise<Progress> {
  const id = settledIdOf(founding);
  if (id === null) return { member, saved: 0, sightings: new Map() };
  const witness = new Witness(disk);
  await new Promise<void>((done) => witness.load(done));
  return { member, saved: progress, sightings: witness.sightingsIn(id) };
}

/** Whether one of the `cards` of the same cluster has seen a later state of this one. */
export function isOlderCopy({ member, saved }: Progress, cards: readonly Progress[]): boolean {
  return cards.some(({ sightings }) => cardRules.hasGoneBack(saved, sightings.get(member)?.saved ?? 0));
}
