/** Membership changes, by the steps that `adrift members` takes. */

import {
  cancelDrain,
  nextRemovalStep,
  planDeparture,
  type RemovalPlan,
  type RemovalStep,
} from "../../device/removal/index.ts";
import { hasSameItems } from "../../device/lists.ts";
import { shuffled } from "../../device/random.ts";
import { boardOf } from "../../device/transport/message-codec.ts";
import { clusterStateOf } from "./cluster-state.ts";
import { harmDisk, titleOf } from "./disk-faults.ts";
import { checkCopies, drawVictim, electUncleanly, hasWeakTopic, submit } from "./event-log-topics.ts";
import type { Owner } from "./rack-operator.ts";
import { places, type RackCard, second, statusesUs } from "./rack.ts";
import { settle } from "./settle.ts";

/** Grows the cluster to five boards, and then removes one or two of its former ones. */
export function changeMembers(owner: Owner): void {
  const { rack, random } = owner;
  const leaving = [...new Set([drawVictim(owner), random.pick(rack.cards)])];
  addBoards(owner, places);
  random.pick([drainWithoutFaults, drainWithFaults, drainWithFaults])(owner, leaving);
}

/** Removes a board that is off or cut off. It returns later, before or after the operator has given up its only copies. */
export function removeDeadBoard(owner: Owner): void {
  const { rack, random, records } = owner;
  const card = drawVictim(owner);
  const { name } = card.board;
  const isOff = random.chance(1, 2);
  owner.story.push(`loses ${isOff ? "the power of" : "the link to"} ${name}`);
  if (isOff) rack.takeOut(name);
  else rack.cut([name], Infinity);
  owner.pause();
  const plan = planRemoval(owner, [name]);
  completeRemoval(owner, plan);
  rack.heal();
  if (isOff) rack.insert(card);
  rack.runFor(statusesUs);
  checkRemoved(owner, [card]);

  const losses = random.chance(1, 2) ? plan.losses.map(titleOf) : [];
  const givenUp = records.giveUp(losses);
  electUncleanly(owner, losses);
  owner.story.push(`adds ${name} again`);
  owner.until(() => requestVoters(owner, owner.members));
  if (givenUp.length === 0) return;
  settle(owner);
  records.checkNotDeleted(card, givenUp);
}

/** Gives each of these places that has no card an empty one, and a vote. */
function addBoards(owner: Owner, wanted: readonly string[]): void {
  const added = wanted.filter((place) => !owner.members.includes(place));
  if (added.length === 0) return;
  owner.story.push(`adds ${added.join(" ")}`);
  owner.start(added.map((place) => owner.rack.createCard(place, wanted)));
  requestVoters(owner, owner.members);
  owner.mayInterrupt();
  owner.until(() => requestVoters(owner, owner.members));
}

/** Adds boards until the cluster has three, and so survives the next action. */
export function growToThree(owner: Owner): void {
  const { members, random } = owner;
  const free = places.filter((place) => !members.includes(place));
  if (members.length < 3) addBoards(owner, [...members, ...shuffled(free, random, 3 - members.length)]);
}

/** Waits until the command would offer a plan. */
export function planRemoval(owner: Owner, boards: readonly string[]): RemovalPlan {
  owner.story.push(`removes ${boards.join(" ")}`);
  return owner.untilFound(() => {
    const state = clusterStateOf(owner);
    const plan = state && planDeparture(state, boards, owner.laws.departureRules);
    return plan?.obstacle === null ? plan : null;
  });
}

/** Follows a plan to its end, and calls `check` before each step. After a refusal, the operator repeats the command. */
export function completeRemoval(owner: Owner, plan: RemovalPlan, check?: () => void): void {
  owner.until(
    () => {
      check?.();
      return takeStep(owner, plan)?.kind === "done";
    },
    () => ({ invariant: "a removal completes", detail: `its next step is ${JSON.stringify(nextStep(owner, plan))}` }),
  );
}

/** The leaving boards get records with `acks=1` so often that some arrive during each handover. */
function drainWithoutFaults(owner: Owner, leaving: readonly RackCard[]): void {
  const { rack, records } = owner;
  settle(owner);
  const plan = planRemoval(owner, namesOf(leaving));
  records.withoutFaults(plan.boards, () => {
    takeStep(owner, plan);
    // The second step must come while the few records are still moving.
    rack.runFor(second / 100);
    completeRemoval(owner, plan, () => checkCopies(owner));
  });
  retire(owner, leaving);
}

function drainWithFaults(owner: Owner, leaving: readonly RackCard[]): void {
  const { rack, random } = owner;
  // A weak topic may go offline if a disk dies during an earlier outage: see `replaceCard`.
  if (hasWeakTopic(owner)) settle(owner);
  else owner.untilAllVote();
  const plan = planRemoval(owner, namesOf(leaving));
  const isDraining = takeStep(owner, plan)?.kind === "drain";
  rack.runFor(random.between(5_000, random.pick([15_000, 50_000, 200_000])));
  const mishap = isDraining ? random.pick(["outage", "outage", "disk", "disk", "cancellation"]) : "outage";
  if (mishap === "cancellation") {
    cancelRemoval(owner, plan);
    return;
  }
  if (mishap === "outage") owner.interrupt();
  else harmDisk(owner, drawVictim(owner, random.chance(3, 4) ? leaving : rack.cards));
  completeRemoval(owner, plan);
  rack.heal();
  rack.runFor(statusesUs);
  retire(owner, leaving);
}

function cancelRemoval(owner: Owner, { boards }: RemovalPlan): void {
  owner.story.push("cancels that");
  // The command that has started the drain returns before the operator can run another.
  owner.rack.runFor(second / 50);
  owner.mayInterrupt();
  owner.until(() => {
    const state = clusterStateOf(owner);
    if (state === null) return false;
    const call = cancelDrain(state.topics, boards);
    if (call !== null) submit(owner, call.command);
    return call === null;
  });
}

function nextStep(owner: Owner, plan: RemovalPlan): RemovalStep | null {
  const state = clusterStateOf(owner);
  return state && nextRemovalStep(state, plan, owner.laws.departureRules);
}

function takeStep(owner: Owner, plan: RemovalPlan): RemovalStep | null {
  const step = nextStep(owner, plan);
  if (step?.kind === "drain") submit(owner, step.call.command);
  if (step?.kind === "leave") {
    const { voters = [], learners = [] } = owner.configuration ?? {};
    requestMembers(
      owner,
      [...voters, ...learners].filter((member) => !step.boards.includes(boardOf(member))),
    );
  }
  return step;
}

/** Puts the cards of removed boards into the drawer. */
function retire(owner: Owner, cards: readonly RackCard[]): void {
  const present = namesOf(cards).flatMap((place) => owner.rack.cardAt(place) ?? []);
  checkRemoved(owner, present);
  for (const { board } of present) owner.rack.takeOut(board.name);
  owner.drawer.push(...present);
}

function checkRemoved(owner: Owner, cards: readonly RackCard[]): void {
  const serving = owner.findServing().find((card) => cards.includes(card));
  if (serving !== undefined) owner.ledger.report("a removed board serves no client", serving, "it has answered one");
}

/** Returns whether these boards are the voters. Otherwise asks the leader for that. */
function requestVoters(owner: Owner, boards: readonly string[]): boolean {
  const { rack, configuration } = owner;
  const voters = boards.flatMap((place) => rack.cardAt(place)?.board.replica?.raft?.id ?? []);
  if (configuration === null || voters.length < boards.length) return false;
  if (hasSameItems(voters, configuration.voters)) return true;
  requestMembers(owner, voters);
  return false;
}

function requestMembers({ leader }: Owner, voters: readonly string[]): void {
  leader?.board.request({ type: "changeMembers", client: "owner", request: 0, voters, learners: [] }, 0);
}

function namesOf(cards: readonly RackCard[]): readonly string[] {
  return cards.map(({ board }) => board.name);
}
