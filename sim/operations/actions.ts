/** What an operator does to a running cluster, rightly or by mistake. Each action starts and ends with a settled one. */

import { boardOf } from "../../device/transport/message-codec.ts";
import { witnessUs } from "../checks/bad-disk/bad-disk.ts";
import { awaitRemovalPlan, completeRemoval } from "./membership.ts";
import { places, type RackDirectory, second, statusesUs } from "./rack.ts";
import type { RackOperator } from "./rack-operator.ts";
import { settle } from "./settle.ts";

/** Stops a cluster whose data has no identity, and updates all boards together. One of them starts late. */
export function update(operator: RackOperator): void {
  const { rack, random } = operator;
  operator.story.push("updates all boards");
  const directories = rack.takeOutAll();
  for (const directory of directories) directory.predatesIdentities = false;
  const late = random.pick(directories);
  operator.start(directories.filter((each) => each !== late));
  rack.runFor(second);
  operator.start([late]);
  operator.until(() => rack.directories.every(({ board }) => typeof board.replica?.founding === "string"));
}

/** Edits the list in each `board.yaml` while one board is behind, and prepares the added boards as initial members. */
export function editList(operator: RackOperator): void {
  const { rack, random } = operator;
  const { directories } = rack;
  const list = random.pick([places, operator.drawPlaces(), [random.pick(operator.members)]]);
  operator.story.push(`lists ${list.join(" ")} in board.yaml`);
  rack.takeOut(random.pick(operator.members));
  rack.runFor(second);
  rack.takeOutAll();
  const edit = (names: string[], next: readonly string[]) => names.splice(0, Infinity, ...next);
  for (const { founders, boards } of directories) for (const names of [founders, boards]) edit(names, list);
  // New initial members that are a majority of their list may bootstrap a cluster while all others are off.
  const added = list === places ? places.filter((place) => !operator.used.has(place)) : [];
  operator.start([...directories, ...added.map((place) => rack.provision(place, list))]);
  rack.runFor(second);
  // Boards drop the messages of those that they do not list, so the operator has to list all again.
  const running = rack.takeOutAll();
  for (const { boards } of running) edit(boards, places);
  operator.start(running);
}

/** Tries a data directory from the drawer for a while, and waits until the cluster has settled. */
export function tryFormerDirectory(operator: RackOperator): void {
  if (operator.drawer.length === 0) return;
  tryDirectory(operator, operator.random.pick(operator.drawer));
  settle(operator);
  // An empty directory in a free place joins as a new voter. Unless the operator removes that, the next lost directory may cost the majority.
  const voters = operator.leader?.board.replica?.raft?.configuration.voters ?? [];
  if (voters.length <= operator.members.length) return;
  // A removed board cannot join by itself again, so its place is no longer new.
  for (const voter of voters) operator.used.add(boardOf(voter));
  completeRemoval(
    operator,
    awaitRemovalPlan(
      operator,
      voters.map(boardOf).filter((board) => !operator.members.includes(board)),
    ),
  );
  settle(operator);
}

/** Takes all data directories back to copies of them, without a new identity. Then tries one that has seen the later state. */
export function copyBack(operator: RackOperator): void {
  const { rack, ledger, records } = operator;
  operator.story.push("puts copies of all disks back");
  const members = operator.members.map((place) => rack.directoryAt(place)?.board.status?.member);
  const originals = rack.takeOutAll();
  const copies = originals.map((directory) => rack.copy(directory));
  const promised = [...ledger.promised];
  const guaranteed = [...records.guaranteed];
  operator.start(originals);
  settle(operator);
  // No board can detect copies whose later state it has not stored.
  rack.runFor(witnessUs);
  rack.takeOutAll();
  ledger.promised = promised;
  records.guaranteed = guaranteed;
  operator.start(copies);
  settle(operator);
  // The others forget its progress when it doubts them, which may take until their next statuses.
  tryDirectory(operator, operator.random.pick(originals), statusesUs);
  settle(operator);
  const erased = copies.find(({ board }, place) => board.status?.member !== members[place]);
  if (erased !== undefined) ledger.report("a former card costs no other its data", erased, "it has started over");
}

function tryDirectory(operator: RackOperator, directory: RackDirectory, durationUsMin = second / 10): void {
  const { rack, random } = operator;
  operator.story.push(`tries an old disk of ${directory.board.name}`);
  const present = rack.insert(directory);
  rack.runFor(random.between(durationUsMin, 5 * second));
  if (present === undefined) rack.takeOut(directory.board.name);
  else rack.insert(present);
  operator.records.takeAway(directory);
}
