/** Membership changes, by the steps that `adrift members` takes. */

import { hasSameItems } from "../../device/lists.ts";
import { shuffled } from "../../device/random.ts";
import {
  cancelDrain,
  nextRemovalStep,
  planRemoval,
  type RemovalPlan,
  type RemovalStep,
} from "../../device/removal/index.ts";
import { boardOf } from "../../device/transport/message-codec.ts";
import { clusterStateOf } from "./cluster-state.ts";
import { harmDisk, titleOf } from "./disk-faults.ts";
import { checkCopies, drawVictim, electUncleanly, hasWeakTopic, submit } from "./event-log-topics.ts";
import { places, type RackDirectory, second, statusesUs } from "./rack.ts";
import type { RackOperator } from "./rack-operator.ts";
import { settle } from "./settle.ts";

/** Grows the cluster to five boards, and then removes one or two of its former ones. */
export function changeMembers(operator: RackOperator): void {
  const { rack, random } = operator;
  const leaving = [...new Set([drawVictim(operator), random.pick(rack.directories)])];
  addBoards(operator, places);
  random.pick([drainWithoutFaults, drainWithFaults, drainWithFaults])(operator, leaving);
}

/** Removes a board that is off or cut off. It returns later, before or after the operator has given up its only copies. */
export function removeDeadBoard(operator: RackOperator): void {
  const { rack, random, records } = operator;
  const directory = drawVictim(operator);
  const { name } = directory.board;
  const isOff = random.chance(1, 2);
  operator.story.push(`loses ${isOff ? "the power of" : "the link to"} ${name}`);
  if (isOff) rack.takeOut(name);
  else rack.cut([name], Infinity);
  operator.pause();
  const plan = awaitRemovalPlan(operator, [name]);
  completeRemoval(operator, plan);
  rack.heal();
  if (isOff) rack.insert(directory);
  rack.runFor(statusesUs);
  checkRemoved(operator, [directory]);

  const losses = random.chance(1, 2) ? plan.losses.map(titleOf) : [];
  const givenUp = records.giveUp(losses);
  electUncleanly(operator, losses);
  operator.story.push(`adds ${name} again`);
  operator.until(() => requestVoters(operator, operator.members));
  if (givenUp.length === 0) return;
  settle(operator);
  records.checkNotDeleted(directory, givenUp);
}

/** Gives each of these places that has no data directory an empty one, and a vote. */
function addBoards(operator: RackOperator, wanted: readonly string[]): void {
  const added = wanted.filter((place) => !operator.members.includes(place));
  if (added.length === 0) return;
  operator.story.push(`adds ${added.join(" ")}`);
  operator.start(added.map((place) => operator.rack.createDirectory(place, wanted)));
  requestVoters(operator, operator.members);
  operator.mayInterrupt();
  operator.until(() => requestVoters(operator, operator.members));
}

/** Adds boards until the cluster has three, and so survives the next action. */
export function growToThree(operator: RackOperator): void {
  const { members, random } = operator;
  const free = places.filter((place) => !members.includes(place));
  if (members.length < 3) addBoards(operator, [...members, ...shuffled(free, random, 3 - members.length)]);
}

/** Waits until the command would offer a plan. */
export function awaitRemovalPlan(operator: RackOperator, boards: readonly string[]): RemovalPlan {
  operator.story.push(`removes ${boards.join(" ")}`);
  return operator.untilFound(() => {
    const state = clusterStateOf(operator);
    const plan = state && planRemoval(state, boards, operator.laws.departureRules);
    return plan?.obstacle === null ? plan : null;
  });
}

/** Follows a plan to its end, and calls `check` before each step. After a refusal, the operator repeats the command. */
export function completeRemoval(operator: RackOperator, plan: RemovalPlan, check?: () => void): void {
  operator.until(
    () => {
      check?.();
      return takeStep(operator, plan)?.kind === "done";
    },
    () => ({
      invariant: "a removal completes",
      detail: `its next step is ${JSON.stringify(nextStep(operator, plan))}`,
    }),
  );
}

/** The leaving boards get records with `acks=1` so often that some arrive during each handover. */
function drainWithoutFaults(operator: RackOperator, leaving: readonly RackDirectory[]): void {
  const { rack, records } = operator;
  settle(operator);
  const plan = awaitRemovalPlan(operator, namesOf(leaving));
  records.withoutFaults(plan.boards, () => {
    takeStep(operator, plan);
    // The second step must come while the few records are still moving.
    rack.runFor(second / 100);
    completeRemoval(operator, plan, () => checkCopies(operator));
  });
  retire(operator, leaving);
}

function drainWithFaults(operator: RackOperator, leaving: readonly RackDirectory[]): void {
  const { rack, random } = operator;
  // A weak topic may go offline if a disk dies during an earlier outage: see `replaceDisk`.
  if (hasWeakTopic(operator)) settle(operator);
  else operator.untilAllVote();
  const plan = awaitRemovalPlan(operator, namesOf(leaving));
  const isDraining = takeStep(operator, plan)?.kind === "drain";
  rack.runFor(random.between(5_000, random.pick([15_000, 50_000, 200_000])));
  const mishap = isDraining ? random.pick(["outage", "outage", "disk", "disk", "cancellation"]) : "outage";
  if (mishap === "cancellation") {
    cancelRemoval(operator, plan);
    return;
  }
  if (mishap === "outage") operator.interrupt();
  else harmDisk(operator, drawVictim(operator, random.chance(3, 4) ? leaving : rack.directories));
  completeRemoval(operator, plan);
  rack.heal();
  rack.runFor(statusesUs);
  retire(operator, leaving);
}

function cancelRemoval(operator: RackOperator, { boards }: RemovalPlan): void {
  operator.story.push("cancels that");
  // The command that has started the drain returns before the operator can run another.
  operator.rack.runFor(second / 50);
  operator.mayInterrupt();
  operator.until(() => {
    const state = clusterStateOf(operator);
    if (state === null) return false;
    const call = cancelDrain(state.topics, boards);
    if (call !== null) submit(operator, call.command);
    return call === null;
  });
}

function nextStep(operator: RackOperator, plan: RemovalPlan): RemovalStep | null {
  const state = clusterStateOf(operator);
  return state && nextRemovalStep(state, plan, operator.laws.departureRules);
}

function takeStep(operator: RackOperator, plan: RemovalPlan): RemovalStep | null {
  const step = nextStep(operator, plan);
  if (step?.kind === "drain") submit(operator, step.call.command);
  if (step?.kind === "leave") {
    const { voters = [], learners = [] } = operator.configuration ?? {};
    requestMembers(
      operator,
      [...voters, ...learners].filter((member) => !step.boards.includes(boardOf(member))),
    );
  }
  return step;
}

/** Puts the data directories of removed boards into the drawer. */
function retire(operator: RackOperator, directories: readonly RackDirectory[]): void {
  const present = namesOf(directories).flatMap((place) => operator.rack.directoryAt(place) ?? []);
  checkRemoved(operator, present);
  for (const { board } of present) operator.rack.takeOut(board.name);
  operator.drawer.push(...present);
}

function checkRemoved(operator: RackOperator, directories: readonly RackDirectory[]): void {
  const serving = operator.findServing().find((directory) => directories.includes(directory));
  if (serving !== undefined) operator.ledger.report("a removed board serves no client", serving, "it has answered one");
}

/** Returns whether these boards are the voters. Otherwise asks the leader for that. */
function requestVoters(operator: RackOperator, boards: readonly string[]): boolean {
  const { rack, configuration } = operator;
  const voters = boards.flatMap((place) => rack.directoryAt(place)?.board.replica?.raft?.id ?? []);
  if (configuration === null || voters.length < boards.length) return false;
  if (hasSameItems(voters, configuration.voters)) return true;
  requestMembers(operator, voters);
  return false;
}

function requestMembers({ leader }: RackOperator, voters: readonly string[]): void {
  leader?.board.request({ type: "changeMembers", client: "owner", request: 0, voters, learners: [] }, 0);
}

function namesOf(directories: readonly RackDirectory[]): readonly string[] {
  return directories.map(({ board }) => board.name);
}
