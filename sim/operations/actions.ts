/** What an owner does to a running cluster, rightly or by mistake. Each action starts and ends with a settled one. */

import { shuffled } from "../../device/random.ts";
import { boardOf } from "../../device/transport/message-codec.ts";
import { witnessUs } from "../checks/bad-disk/bad-disk.ts";
import { completeRemoval, planRemoval } from "./membership.ts";
import type { Owner } from "./rack-operator.ts";
import { places, type RackCard, second, statusesUs } from "./rack.ts";
import { settle } from "./settle.ts";

/** Updates a cluster of the older release. Between two boards all are switched off, and one of them starts late. */
export function update(owner: Owner): void {
  const { rack, random, ledger } = owner;
  const cards = shuffled(rack.cards, random);
  for (const card of cards) {
    owner.story.push(`updates ${card.board.name}`);
    rack.takeOutAll();
    card.isOlder = false;
    const older = cards.find(({ isOlder }) => isOlder);
    const late = older ?? random.pick(cards);
    owner.start(cards.filter((each) => each !== late));
    rack.runFor(second);
    if (older !== undefined) for (const each of rack.cards) ledger.checkFormat(each, older);
    owner.start([late]);
  }
  owner.until(() => rack.cards.every(({ board }) => typeof board.replica?.founding === "string"));
}

/** Edits the list in each `board.yaml` while one board is behind, and prepares the added boards as founders. */
export function editList(owner: Owner): void {
  const { rack, random } = owner;
  const { cards } = rack;
  const list = random.pick([places, owner.drawPlaces(), [random.pick(owner.members)]]);
  owner.story.push(`lists ${list.join(" ")} in board.yaml`);
  rack.takeOut(random.pick(owner.members));
  rack.runFor(second);
  rack.takeOutAll();
  const edit = (names: string[], next: readonly string[]) => names.splice(0, Infinity, ...next);
  for (const { founders, boards } of cards) for (const names of [founders, boards]) edit(names, list);
  // New founders that are a majority of their list may found a cluster while all others are off.
  const added = list === places ? places.filter((place) => !owner.used.has(place)) : [];
  owner.start([...cards, ...added.map((place) => rack.provision(place, list))]);
  rack.runFor(second);
  // Boards drop the messages of those that they do not list, so the owner has to list all again.
  const running = rack.takeOutAll();
  for (const { boards } of running) edit(boards, places);
  owner.start(running);
}

/** Tries a card from the drawer for a while, and waits until the cluster has settled. */
export function tryFormerCard(owner: Owner): void {
  if (owner.drawer.length === 0) return;
  tryCard(owner, owner.random.pick(owner.drawer));
  settle(owner);
  // An empty card in a free place joins as a new voter. Unless the owner removes that, the next lost card may cost the majority.
  const voters = owner.leader?.board.replica?.raft?.configuration.voters ?? [];
  if (voters.length <= owner.members.length) return;
  // A removed board cannot join by itself again, so its place is no longer new.
  for (const voter of voters) owner.used.add(boardOf(voter));
  completeRemoval(
    owner,
    planRemoval(
      owner,
      voters.map(boardOf).filter((board) => !owner.members.includes(board)),
    ),
  );
  settle(owner);
}

/** Takes all cards back to copies of them, without a new identity. Then tries one that has seen the later state. */
export function copyBack(owner: Owner): void {
  const { rack, ledger, records } = owner;
  owner.story.push("puts copies of all disks back");
  const members = owner.members.map((place) => rack.cardAt(place)?.board.status?.member);
  const originals = rack.takeOutAll();
  const copies = originals.map((card) => rack.copy(card));
  const promised = [...ledger.promised];
  const guaranteed = [...records.guaranteed];
  owner.start(originals);
  settle(owner);
  // No board can detect copies whose later state it has not stored.
  rack.runFor(witnessUs);
  rack.takeOutAll();
  ledger.promised = promised;
  records.guaranteed = guaranteed;
  owner.start(copies);
  settle(owner);
  // The others forget its progress when it doubts them, which may take until their next statuses.
  tryCard(owner, owner.random.pick(originals), statusesUs);
  settle(owner);
  const erased = copies.find(({ board }, place) => board.status?.member !== members[place]);
  if (erased !== undefined) ledger.report("a former card costs no other its data", erased, "it has started over");
}

function tryCard(owner: Owner, card: RackCard, durationUsMin = second / 10): void {
  const { rack, random } = owner;
  owner.story.push(`tries an old disk of ${card.board.name}`);
  const present = rack.insert(card);
  rack.runFor(random.between(durationUsMin, 5 * second));
  if (present === undefined) rack.takeOut(card.board.name);
  else rack.insert(present);
  owner.records.takeAway(card);
}
