/** Disks that die or are damaged while a majority works. */

import { type Copies, canGo, failuresSurvived } from "../../device/removal/index.ts";
import { shuffled } from "../../device/random.ts";
import { bootFile } from "../../device/storage/boot-record.ts";
import { clusterStateOf } from "./cluster-state.ts";
import { metadataOf } from "./event-log-boards.ts";
import { drawVictim, electUncleanly, handoversTo, hasWeakTopic, pairOf } from "./event-log-topics.ts";
import type { Owner } from "./rack-operator.ts";
import { type RackCard, second } from "./rack.ts";

/** Harms one disk. In most trials with the event log, a cut has just left the other replica of a partition behind. */
export function harmAnyDisk(owner: Owner): void {
  const { rack, random } = owner;
  const [ahead, behind] = random.chance(2, 3) ? shuffled(pairOf(owner), random) : [];
  if (behind !== undefined) {
    owner.story.push(`loses the link to ${behind.board.name} for a while`);
    rack.cut([behind.board.name], 2 * second);
    rack.runFor(2 * second);
  }
  harmDisk(owner, ahead ?? drawVictim(owner));
}

/** The disk dies, or Raft's files on it are damaged. Waits until its board votes again. */
export function harmDisk(owner: Owner, card: RackCard): void {
  owner.random.pick([replaceCard, rejoinAfterDamage])(owner, card);
}

/** Gives a board an empty card, or by mistake a founder's. */
function replaceCard(owner: Owner, former: RackCard): void {
  const { rack, random, members } = owner;
  const { name } = former.board;
  const losses = [...lossesWith(owner, name), ...handoversTo(owner, former)];
  // With `min.insync.replicas=1`, followers that fail before the dead leader is fenced are no longer eligible.
  const survivesOutage = !hasWeakTopic(owner);
  const registeredDisk = (): string | undefined => metadataOf(owner.leader).boardNamed(name)?.disk;
  const formerDisk = registeredDisk();
  owner.story.push(`replaces the disk of ${name}`);
  owner.records.giveUp(losses);
  owner.drawer.push(former);
  const isFounder = former.board.status?.member === name && random.chance(1, 2);
  rack.takeOut(name);
  rack.insert(isFounder ? rack.provision(name, members) : rack.createCard(name, members));
  if (survivesOutage) owner.mayInterrupt();
  owner.untilAllVote();
  if (losses.length > 0) owner.until(() => (registeredDisk() ?? formerDisk) !== formerDisk);
  electUncleanly(owner, losses);
}

/** A board restarts with damage in Raft's files, and rejoins. Its records are intact, so none may be lost. */
function rejoinAfterDamage(owner: Owner, card: RackCard): void {
  owner.story.push(`finds the log of ${card.board.name} damaged`);
  owner.rack.takeOut(card.board.name);
  damageLog(owner, card);
  owner.start([card]);
  owner.mayInterrupt();
  owner.untilAllVote();
}

/** Removes the boot record, or the segments of Raft's log, from a stopped board. */
export function damageLog({ random }: Owner, { board: { disk } }: RackCard): void {
  const segments = [...disk.content().keys()].filter((file) => file.startsWith("log-"));
  for (const file of random.pick([[bootFile], segments])) disk.overwrite(file, null);
}

/** The partitions that may be lost with a board's disk: those that both `canGo` and `failuresSurvived` warn of. */
function lossesWith(owner: Owner, board: string): readonly string[] {
  const rules = owner.laws.departureRules;
  const state = owner.untilFound(() => clusterStateOf(owner));
  const { failures, weakTopics } = failuresSurvived(canGo(state, [], rules));
  const isWeak = ({ topic }: Copies): boolean => failures === 0 && weakTopics.some((weak) => weak.topic === topic);
  return canGo(state, [board], rules).onlyCopies.filter(isWeak).map(titleOf);
}

/** A partition's name, as in `LoggedRecord`. */
export function titleOf({ topic, partition }: Copies): string {
  return `${topic}/${partition}`;
}
