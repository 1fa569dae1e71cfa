/** Disks that must stop serving for good, and disks that must not stop others. Each scenario ends with one of these actions. */

import { shuffled } from "../../device/random.ts";
import { type Saved, takeBackup } from "./backups.ts";
import { awaitRemovalPlan, completeRemoval } from "./membership.ts";
import { cutPowerAtExclusion } from "./power-cuts.ts";
import { places, type RackDirectory, second, statusesUs } from "./rack.ts";
import type { RackOperator } from "./rack-operator.ts";
import { recoverReplaced } from "./recoveries.ts";
import { planCluster, writeDirectories } from "./restores.ts";
import { settle } from "./settle.ts";

/** Rehearses a restore elsewhere, and later tries one of its disks in the rack. */
export function tryStrayDisk(operator: RackOperator): void {
  const { rack, random, ledger } = operator;
  const founders = shuffled(places, random, random.pick([1, 1, 2, 3])).toSorted();
  const stray = random.pick(restoreElsewhere(operator, takeBackup(operator), founders));
  const { name } = stray.board;
  operator.story.push(`tries the disk of ${name} from a rehearsed restore onto ${founders.join(" ")}`);
  const own = rack.takeOut(name);
  rack.insert(stray);
  rack.runFor(2 * second);
  const serving = operator.findServing();
  const stopped = rack.directories.find((directory) => directory !== stray && !serving.includes(directory));
  if (stopped !== undefined) ledger.report("a stray disk stops no healthy cluster", stopped, "it answers no client");
  rack.takeOut(name);
  if (own !== undefined) rack.insert(own);
  settle(operator);
}

/** One board sees a successor, which then disappears. The operator starts all old boards in vain, and then goes back to their data. */
export function glimpseSuccessor(operator: RackOperator): void {
  const { rack, random, ledger, records } = operator;
  const saved = takeBackup(operator);
  const former = rack.takeOutAll();
  const acknowledged = { promised: [...ledger.promised], guaranteed: [...records.guaranteed] };
  const witness = random.pick(former);
  const free = places.filter((place) => place !== witness.board.name);
  const founders = shuffled(free, random, random.between(1, 4)).toSorted();
  operator.story.push(`lets only ${witness.board.name} see a restore onto ${founders.join(" ")}`);
  ledger.era = null;
  operator.start(restoreElsewhere(operator, saved, founders));
  rack.runFor(statusesUs);
  cutPowerAtExclusion(operator, witness, "a replaced cluster stays stopped");
  rack.takeOutAll();

  // The second time, the others must remember without that board.
  for (const directories of [former, former.filter((directory) => directory !== witness)]) {
    for (const directory of directories) rack.insert(directory);
    rack.runFor(statusesUs);
    const [serving] = operator.findServing();
    if (serving !== undefined) ledger.report("a replaced cluster stays stopped", serving, "it has answered a client");
    rack.takeOutAll();
  }
  recoverReplaced(operator, former, acknowledged);
  settle(operator);
}

/** Removes a board while it is off. It then returns, and learns of that from the others. */
export function returnAfterRemoval(operator: RackOperator): void {
  const { rack, random } = operator;
  const removed = random.pick(rack.directories);
  rack.takeOut(removed.board.name);
  completeRemoval(operator, awaitRemovalPlan(operator, [removed.board.name]));
  cutPowerAtExclusion(operator, removed, "a removed board serves no client");
}

function restoreElsewhere(operator: RackOperator, saved: Saved, founders: readonly string[]): readonly RackDirectory[] {
  return writeDirectories(operator, saved, planCluster(operator, saved, founders, []), second);
}
