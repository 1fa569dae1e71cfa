/** Disks that die or are damaged while a majority works. */

import { shuffled } from "../../device/random.ts";
import { type Copies, canGo, failuresSurvived } from "../../device/removal/index.ts";
import { bootFile } from "../../device/storage/boot-record.ts";
import { clusterStateOf } from "./cluster-state.ts";
import { metadataOf } from "./event-log-boards.ts";
import { drawVictim, electUncleanly, handoversTo, hasWeakTopic, pairOf } from "./event-log-topics.ts";
import { type RackDirectory, second } from "./rack.ts";
import type { RackOperator } from "./rack-operator.ts";

/** Harms one disk. In most scenarios with the event log, a cut has just left the other replica of a partition behind. */
export function harmAnyDisk(operator: RackOperator): void {
  const { rack, random } = operator;
  const [ahead, behind] = random.chance(2, 3) ? shuffled(pairOf(operator), random) : [];
  if (behind !== undefined) {
    operator.story.push(`loses the link to ${behind.board.name} for a while`);
    rack.cut([behind.board.name], 2 * second);
    rack.runFor(2 * second);
  }
  harmDisk(operator, ahead ?? drawVictim(operator));
}

/** The disk dies, or Raft's files on it are damaged. Waits until its board votes again. */
export function harmDisk(operator: RackOperator, directory: RackDirectory): void {
  operator.random.pick([replaceDisk, rejoinAfterDamage])(operator, directory);
}

/** Gives a board an empty data directory, or by mistake an initial member's. */
function replaceDisk(operator: RackOperator, former: RackDirectory): void {
  const { rack, random, members } = operator;
  const { name } = former.board;
  const losses = [...lossesWith(operator, name), ...handoversTo(operator, former)];
  // With `min.insync.replicas=1`, followers that fail before the dead leader is fenced are no longer eligible.
  const survivesOutage = !hasWeakTopic(operator);
  const registeredDisk = (): string | undefined => metadataOf(operator.leader).boardNamed(name)?.disk;
  const formerDisk = registeredDisk();
  operator.story.push(`replaces the disk of ${name}`);
  operator.records.giveUp(losses);
  operator.drawer.push(former);
  const isInitialMember = former.board.status?.member === name && random.chance(1, 2);
  rack.takeOut(name);
  rack.insert(isInitialMember ? rack.provision(name, members) : rack.createDirectory(name, members));
  if (survivesOutage) operator.mayInterrupt();
  operator.untilAllVote();
  if (losses.length > 0) operator.until(() => (registeredDisk() ?? formerDisk) !== formerDisk);
  electUncleanly(operator, losses);
}

/** A board restarts with damage in Raft's files, and rejoins. Its records are intact, so none may be lost. */
function rejoinAfterDamage(operator: RackOperator, directory: RackDirectory): void {
  operator.story.push(`finds the log of ${directory.board.name} damaged`);
  operator.rack.takeOut(directory.board.name);
  damageLog(operator, directory);
  operator.start([directory]);
  operator.mayInterrupt();
  operator.untilAllVote();
}

/** Removes the boot record, or the segments of Raft's log, from a stopped board. */
export function damageLog({ random }: RackOperator, { board: { disk } }: RackDirectory): void {
  const segments = [...disk.content().keys()].filter((file) => file.startsWith("log-"));
  for (const file of random.pick([[bootFile], segments])) disk.overwrite(file, null);
}

/** The partitions that may be lost with a board's disk: those that both `canGo` and `failuresSurvived` warn of. */
function lossesWith(operator: RackOperator, board: string): readonly string[] {
  const rules = operator.laws.departureRules;
  const state = operator.untilFound(() => clusterStateOf(operator));
  const { failures, weakTopics } = failuresSurvived(canGo(state, [], rules));
  const isWeak = ({ topic }: Copies): boolean => failures === 0 && weakTopics.some((weak) => weak.topic === topic);
  return canGo(state, [board], rules).onlyCopies.filter(isWeak).map(titleOf);
}

/** A partition's name, as in `LoggedRecord`. */
export function titleOf({ topic, partition }: Copies): string {
  return `${topic}/${partition}`;
}
