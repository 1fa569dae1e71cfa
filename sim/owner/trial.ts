/** A trial in which an owner founds a cluster, and then carries out random actions on it while a client writes. */

import type { ReplicationKind } from "../../device/raft/index.ts";
import { createRandom } from "../../device/random.ts";
import { defaultReplicaOptions } from "../../device/replica/options.ts";
import { type Laws, lawful } from "../laws.ts";
import { changeMembers, copyBack, editList, replaceCard, tryFormerCard, update } from "./actions.ts";
import type { Ledger } from "./ledger.ts";
import { Owner, TrialEnded } from "./owner.ts";
import { recover, restore, takeBackup } from "./restores.ts";

const actionsPerTrial = 5;

/** Returns the first broken invariant, or `null`. Of `laws`, only the rules for members, cards and restores apply. */
export function runOwnerTrial(seed: number, replication: ReplicationKind, laws: Laws = lawful): Ledger["broken"] {
  const random = createRandom(`owner ${seed}`);
  const { memberRules, restoreRules } = laws;
  const owner = new Owner(
    random,
    { ...lawful, memberRules, ...(restoreRules && { restoreRules }) },
    {
      ...defaultReplicaOptions,
      raft: { ...defaultReplicaOptions.raft, heartbeatUs: 125_000, replication },
      snapshotAfterEntries: random.pick([40, Infinity, Infinity]),
      trailingEntries: 10,
      rejoinAfterDamage: true,
    },
  );
  try {
    act(owner);
  } catch (error) {
    if (!(error instanceof TrialEnded)) throw error;
  }
  const { broken } = owner.ledger;
  return broken && { ...broken, detail: `${broken.detail}, on a second rack whose owner ${owner.story.join(", ")}` };
}

function act(owner: Owner): void {
  const { rack, random } = owner;
  const founders = owner.drawPlaces();
  const isOlder = random.chance(1, 3);
  owner.story.push(`founds a cluster of ${founders.join(" ")}`);
  owner.found(
    founders.map((place) => rack.provision(place, founders, isOlder)),
    [],
  );
  owner.mayInterrupt();
  owner.settle();
  if (isOlder) update(owner);
  // The list matters most before the first snapshot or change of members.
  else if (random.chance(1, 2)) editList(owner);
  owner.settle();
  const backups = [takeBackup(owner)];
  const backUp = () => backups.push(takeBackup(owner));
  const restoreAny = () => restore(owner, random.pick(backups));
  for (let done = 0; done < actionsPerTrial; done += 1) {
    random.pick([changeMembers, editList, replaceCard, copyBack, backUp, restoreAny, recover])(owner);
    owner.settle();
    if (!random.chance(1, 2)) tryFormerCard(owner);
  }
}
