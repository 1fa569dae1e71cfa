/** A scenario in which an operator bootstraps a cluster, and then carries out random actions on it while a client writes. */

import type { ReplicationKind } from "../../device/raft/index.ts";
import { createRandom } from "../../device/random.ts";
import { defaultReplicaOptions } from "../../device/replica/options.ts";
import { type Laws, lawful } from "../laws.ts";
import { copyBack, editList, tryFormerDirectory, update } from "./actions.ts";
import { type Saved, takeBackup } from "./backups.ts";
import { harmAnyDisk } from "./disk-faults.ts";
import { createTopics } from "./event-log-topics.ts";
import { glimpseSuccessor, returnAfterRemoval, tryStrayDisk } from "./exclusions.ts";
import type { Ledger } from "./ledger.ts";
import { changeMembers, removeDeadBoard } from "./membership.ts";
import { RackOperator, ScenarioEnded } from "./rack-operator.ts";
import { recover, recoverByMistake } from "./recoveries.ts";
import { interruptRestore, restore, restoreTwice } from "./restores.ts";
import { settle } from "./settle.ts";

/** Starts with a settled cluster. `anyBackup` returns a new backup or an earlier one. */
type Action = (operator: RackOperator, anyBackup: () => Saved) => void;

/** The weights of each action in scenarios without the event log, and with it. */
const actions: readonly { readonly plain: number; readonly eventLog: number; readonly action: Action }[] = [
  { plain: 1, eventLog: 6, action: changeMembers },
  { plain: 1, eventLog: 3, action: removeDeadBoard },
  { plain: 2, eventLog: 5, action: harmAnyDisk },
  { plain: 2, eventLog: 1, action: editList },
  { plain: 2, eventLog: 1, action: copyBack },
  { plain: 3, eventLog: 2, action: recover },
  { plain: 1, eventLog: 1, action: recoverByMistake },
  { plain: 2, eventLog: 2, action: (operator, anyBackup) => restore(operator, anyBackup()) },
  { plain: 1, eventLog: 1, action: (operator, anyBackup) => restoreTwice(operator, anyBackup()) },
  { plain: 1, eventLog: 1, action: (operator, anyBackup) => interruptRestore(operator, anyBackup()) },
];

/** Scenarios with the event log are shorter, since each of their seconds costs more. */
const actionsPerScenario = { plain: 5, eventLog: 4 };

/** Returns the first broken invariant, or `null`. Of `laws`, the rules of consensus, sessions and machines do not apply. */
export function runOperatorScenario(seed: number, replication: ReplicationKind, laws: Laws = lawful): Ledger["broken"] {
  const random = createRandom(`owner ${seed}`);
  const { rules, sessionRules, upkeepRules, machines } = lawful;
  const hasEventLog = random.chance(3, 5);
  const operator = new RackOperator(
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
    bootstrap(operator);
    if (hasEventLog) createTopics(operator);
    act(operator, hasEventLog ? "eventLog" : "plain");
  } catch (error) {
    if (!(error instanceof ScenarioEnded)) throw error;
  }
  const { broken } = operator.ledger;
  return (
    broken && { ...broken, detail: `${broken.detail}, on a second rack whose operator ${operator.story.join(", ")}` }
  );
}

function bootstrap(operator: RackOperator): void {
  const { rack, random } = operator;
  const founders = operator.drawPlaces();
  const predatesIdentities = random.chance(1, 3);
  operator.story.push(`bootstraps a cluster of ${founders.join(" ")}`);
  const directories = founders.map((place) => rack.provision(place, founders, predatesIdentities));
  operator.begin(directories, { promised: [], guaranteed: [] });
  operator.start(directories);
  operator.mayInterrupt();
  settle(operator);
  if (predatesIdentities) update(operator);
  // The list matters most before the first snapshot or change of members.
  else if (random.chance(1, 2)) editList(operator);
  operator.untilAllVote();
}

function act(operator: RackOperator, kind: keyof typeof actionsPerScenario): void {
  const { random } = operator;
  const weighted = actions.flatMap((row) => Array.from({ length: row[kind] }, () => row.action));
  const backups: Saved[] = [];
  const anyBackup = (): Saved => {
    backups.push(takeBackup(operator));
    return random.pick(backups);
  };
  settle(operator);
  for (let done = 0; done < actionsPerScenario[kind]; done += 1) {
    if (random.chance(1, 4)) backups.push(takeBackup(operator));
    random.pick(weighted)(operator, anyBackup);
    settle(operator);
    if (random.chance(1, 3)) tryFormerDirectory(operator);
  }
  random.pick([tryStrayDisk, glimpseSuccessor, returnAfterRemoval])(operator);
}
