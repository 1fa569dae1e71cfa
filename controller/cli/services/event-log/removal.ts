/** What the removal of boards does to the event log's partitions. */

import { listOr } from "../../../../device/json.ts";
import { minIsrOf, TopicsMachine } from "../../../../device/machine/topics/index.ts";
import { count, listed } from "../../../base/words.ts";
import { type Ask, QueryFailure } from "../../../services/poller.ts";

/** Names of boards. `up`: the members that follow the leader. */
type Removal = { readonly [List in "leaving" | "staying" | "up"]: readonly string[] };

/** Returns sentences for the plan, and in `pending` what has not moved yet. @throws {QueryFailure} */
export async function checkRemoval(ask: Ask, { leaving, staying, up }: Removal) {
  const view = new TopicsMachine();
  const items = await ask("topics", { op: "describe" }).catch((error: unknown) => {
    // The first releases have no event log.
    if (error instanceof QueryFailure && error.message.includes('no machine "topics"')) return [];
    throw error;
  });
  for (const item of listOr(items)) view.restore(item);
  const namesOf = (numbers: readonly number[]) => numbers.flatMap((number) => view.board(number)?.name ?? []);
  const serving = staying.filter((name) => up.includes(name) && view.boardNamed(name)?.isFenced === false);
  const notes: string[] = [];
  const obstacles: string[] = [];
  const pending = view.boards
    .filter(({ name, isRemoved }) => leaving.includes(name) && !isRemoved && serving.length > 0)
    .map(({ name }) => `${name} has not left the event log yet.`);
  for (const { name, settings, partitions } of view.topics()) {
    const endangered = partitions.filter(({ isr, elr, replicas }) => {
      const holders = namesOf([isr, elr].find((list) => list.length > 0) ?? replicas);
      return holders.some((board) => leaving.includes(board)) && !holders.some((board) => serving.includes(board));
    });
    const [first] = partitions;
    const replicas = first?.replicas.length ?? 0;
    if (endangered.length > 0) {
      const numbers = listed(endangered.map((partition) => String(partitions.indexOf(partition))));
      const danger = `Topic ${name}: no running board that stays has all records of partition${endangered.length > 1 ? "s" : ""} ${numbers}.`;
      if (!settings.uncleanElections) pending.push(`${danger} If this lasts, add the removed boards again.`);
      if (endangered.some(({ leader }) => leader !== null))
        obstacles.push(`${danger} ${replicas === 1 ? cures.single : cures.several}`);
      else if (settings.uncleanElections)
        notes.push(`${danger} The topic allows unclean elections, so these records are lost.`);
      else obstacles.push(`${danger} ${cures.offline}`);
    }
    if (first !== undefined && minIsrOf(settings, first) > serving.length) {
      notes.push(
        `Topic ${name} will refuse writes with acks=all, and show no new records, until you lower its min.insync.replicas or add boards.`,
      );
    } else if (replicas > staying.length) {
      notes.push(`Topic ${name} stays writable, but with only ${staying.length} of its ${count(replicas, "replica")}.`);
    }
    const behind = partitions.flatMap((each) =>
      each.leader === null ? [] : each.replicas.filter((board) => !each.isr.includes(board)),
    );
    if (namesOf(behind).some((board) => serving.includes(board)))
      pending.push(`The records of topic ${name} are still being copied.`);
  }
  return { notes, obstacles, pending };
}

const cures = {
  single: "A single replica cannot move. Copy the records to a topic with more replicas, and delete this one.",
  several: "Wait until its other replicas are in sync, and remove one board at a time.",
  offline:
    "Start the boards of its replicas. To give those records up, set its unclean.leader.election.enable, or delete it.",
};
