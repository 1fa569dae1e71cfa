/**
 * A disk that loses acknowledged entries and leaves no trace, so that only the leader's heartbeat shows the loss.
 *
 * Raft does not survive this fault in general (§3.8), and a run must not blame the boards for it. So it hits only a
 * follower of a quiet cluster, which loses no vote and no configuration, and only entries that all other members hold.
 */

import { membersOf, type Raft } from "../../device/raft/index.ts";
import type { Random } from "../../device/random.ts";
import { demandAgreement } from "../checks/liveness.ts";
import type { LivenessFailure } from "../checks/violation.ts";
import type { World } from "./world.ts";

/** So many entries take more than the 512 bytes that the disk loses. */
const entriesLostMax = 16;

/** In some runs a follower loses entries. It must get them again, as a new member or from a new leader. */
export function demandRepairOfLoss(world: World): LivenessFailure | null {
  const random = world.random.fork("unnoticed loss");
  return random.chance(1, 4) && loseEntriesUnnoticed(world, random) ? demandAgreement(world, world.boards) : null;
}

/** Lets a random follower lose the end of its log, and restarts it. Returns false if no follower can do so safely. */
export function loseEntriesUnnoticed(world: World, random: Random): boolean {
  const leader = world.leader?.replica?.raft;
  if (leader === undefined || leader === null) return false;
  const holdsAll = (member: string): boolean =>
    world.boards.some(({ replica }) => {
      const raft = replica?.raft;
      return raft?.id === member && raft.term === leader.term && raft.durableIndex === leader.lastIndex;
    });
  if (!membersOf(leader.configuration).every(holdsAll)) return false;
  const suitable = world.boards.filter(({ name, replica }) => {
    const raft = replica?.raft;
    return raft?.role === "follower" && holdsAll(raft.id) && endsWithCommands(raft) && world.mayLose(name);
  });
  if (suitable.length === 0) return false;
  const { name } = random.pick(suitable);
  world.loseFlush(name, false);
  world.start(name);
  return true;
}

/** Whether the last entries follow the latest configuration, and the saves of the current term and vote. */
function endsWithCommands(raft: Raft): boolean {
  const index = raft.lastIndex - entriesLostMax;
  return index > raft.configurationIndex && raft.entryAt(index)?.term === raft.term;
}
