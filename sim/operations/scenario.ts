/** A trial in which an owner founds a cluster, and then carries out random actions on it while a client writes. */

import type { ReplicationKind } from "../../device/raft/index.ts";
import { createRandom } from "../../device/random.ts";
import { defaultReplicaOptions } from "../../device/replica/options.ts";
import { type Laws, lawful } from "../laws.ts";
import { copyBack, editList, tryFormerCard, update } from "./actions.ts";
import { type Saved, takeBackup } from "./backups.ts";
import { harmAnyDisk } from "./disk-faults.ts";
import { createTopics } from "./event-log-topics.ts";
import type { Ledger } from "./ledger.ts";
import { changeMembers, removeDeadBoard } from "./membership.ts";
import { Owner, TrialEnded } from "./rack-operator.ts";
import { recover, recoverByMistake } from "./recoveries.ts";
import { interruptRestore, restore, restoreTwice } from "./restores.ts";
import { settle } from "./settle.ts";

/** Starts with a settled cluster. `anyBackup` returns a new backup or an earlier one. */
type Action = (owner: Owner, anyBackup: () => Saved) => void;

/** The weights of each action in trials without the event log, and with it. */
const actions: readonly { readonly plain: number; readonly eventLog: number; readonly action: Action }[] = [
  { plain: 1, eventLog: 6, action: changeMembers },
  { plain: 1, eventLog: 3, action: removeDeadBoard },
  { plain: 2, eventLog: 5, action: harmAnyDisk },
  { plain: 2, eventLog: 1, action: editList },
  { plain: 2, eventLog: 1, action: copyBack },
  { plain: 3, eventLog: 2, action: recover },
  { plain: 1, eventLog: 1, action: recoverByMistake },
  { plain: 2, eventLog: 2, action: (owner, anyBackup) => restore(owner, anyBackup()) },
  { plain: 1, eventLog: 1, action: (owner, anyBackup) => restoreTwice(owner, anyBackup()) },
  { plain: 1, eventLog: 1, action: (owner, anyBackup) => interruptRestore(owner, anyBackup()) },
];

/** Trials with the event log are shorter, since each of their seconds costs more. */
const actionsPerTrial = { plain: 5, eventLog: 4 };

/** Returns the first broken invariant, or `null`. Of `laws`, the rules of consensus, sessions and machines do not apply. */
export function runOwnerTrial(seed: number, replication: ReplicationKind, laws: Laws = lawful): Ledger["broken"] {
  const random = createRandom(`owner ${seed}`);
  const { rules, sessionRules, upkeepRules, machines } = lawful;
  const hasEventLog = random.chance(3, 5);
  const owner = new Owner(
    random,
    { ...laws, rules, sessionRules, upkeepRules, machines },
    {
      ...defaultReplicaOptions,
      raft: { ...defaultReplicaOptions.raft, heartbeatUs: 125_000, replication },
      snapshotAfterEntries: random.pick([40, Infinity, Infinity]),
      trailingEntries: 10,
      rejoinAfterDamage: true,
    },
    hasEventLog,
  );
  try {
    bootstrap(owner);
    if (hasEventLog) createTopics(owner);
    act(owner, hasEventLog ? "eventLog" : "plain");
  } catch (error) {
    if (!(error instanceof TrialEnded)) throw error;
  }
  const { broken } = owner.ledger;
  return broken && { ...broken, detail: `${broken.detail}, on a second rack whose operator ${owner.story.join(", ")}` };
}

function bootstrap(owner: Owner): void {
  const { rack, random } = owner;
  const founders = owner.drawPlaces();
  const isOlder = random.chance(1, 3);
  owner.story.push(`bootstraps a cluster of ${founders.join(" ")}`);
  const cards = founders.map((place) => rack.provision(place, founders, isOlder));
  owner.begin(cards, { promised: [], guaranteed: [] });
  owner.start(cards);
  owner.mayInterrupt();
  settle(owner);
  if (isOlder) update(owner);
  // The list matters most before the first snapshot or change of members.
  else if (random.chance(1, 2)) editList(owner);
  owner.untilAllVote();
}

function act(owner: Owner, kind: keyof typeof actionsPerTrial): void {
  const { random } = owner;
  const weighted = actions.flatMap((row) => Array.from({ length: row[kind] }, () => row.action));
  const backups: Saved[] = [];
  const anyBackup = (): Saved => {
    backups.push(takeBackup(owner));
    return random.pick(backups);
  };
  settle(owner);
  for (let done = 0; done < actionsPerTrial[kind]; done += 1) {
    if (random.chance(1, 4)) backups.push(takeBackup(owner));
    random.pick(weighted)(owner, anyBackup);
    settle(owner);
    if (random.chance(1, 3)) tryFormerCard(owner);
  }
}
