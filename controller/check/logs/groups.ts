/** Checks the polls and commits of consumer groups. */

import { showName } from "../history/history.ts";
import { commitIn, type Member, pollIn } from "../history/log-operations.ts";
import type { Operation } from "../history/operations.ts";
import type { Terms } from "../history/terms.ts";
import { countBelow } from "../linearizability/sorted.ts";
import { type Fates, sightingsOf } from "./fates.ts";

/** A broken rule, with the operations that show it. */
export type Wrong = { readonly reason: string; readonly operations: readonly Operation[] };

/** A poll or a commit of a member. `offset` is where the poll began, or what was committed. */
type Act = Member & {
  readonly by: Operation;
  readonly client: string;
  readonly offset: number;
  readonly isReset: boolean;
};

/** The first broken rule of any group; `null` if there is none. */
export function findWrongMember(operations: readonly Operation[], logs: readonly Fates[], terms: Terms): Wrong | null {
  const losesReads = terms.losses.some(({ read }) => read === true);
  const wrongs = [
    ...actsByGroup(operations).map(findStaleCommit),
    ...logs
      .flatMap((log) => actsByGroup(log.operations))
      .flatMap((acts) => [findSecondOwner(acts), findJump(acts, terms.deletes, losesReads)]),
  ];
  return wrongs.find((wrong) => wrong !== null) ?? null;
}

/** How often a group has received a record of this log that it had received before. */
export function countRedelivered({ operations }: Fates): number {
  return actsByGroup(operations).reduce((sum, acts) => {
    const places = acts.flatMap(({ by }) => sightingsOf(by)).map(({ offset, key }) => `${offset} ${key}`);
    return sum + places.length - new Set(places).size;
  }, 0);
}

function actsByGroup(operations: readonly Operation[]): readonly (readonly Act[])[] {
  return [...Map.groupBy(operations.flatMap(actOf), ({ group }) => group).values()];
}

/** The processes `c1` and `c1.2` belong to one client. */
function actOf(by: Operation): readonly Act[] {
  if (by.op === "send" || by.outcome === "fail") return [];
  const commit = by.op === "commit" ? commitIn(by.value) : null;
  const poll = by.op === "poll" && by.outcome === "ok" ? pollIn(by.value) : null;
  const member = commit ?? poll?.member;
  if (!member) return [];
  const { group, generation } = member;
  const client = showName(by.process.replace(/\..*/s, ""));
  return [
    { group, generation, by, client, offset: commit?.offset ?? poll?.from ?? 0, isReset: poll?.isReset === true },
  ];
}

/** A generation exists before any member uses it, and from then on the older ones cannot commit. */
function findStaleCommit(acts: readonly Act[]): Wrong | null {
  let newest: Act | undefined;
  for (const act of acts) {
    if (newest === undefined || act.generation > newest.generation) newest = act;
    if (act.by.op !== "commit" || act.by.outcome !== "ok" || act.generation === newest.generation) continue;
    const reason =
      `${act.client} committed offset ${act.offset} of "${showName(act.by.key)}" in generation ${act.generation}, although ` +
      `${newest.client} was already in generation ${newest.generation}. A member that has lost its place must not move the group's offset.`;
    return { reason, operations: [newest.by, act.by] };
  }
  return null;
}

function findSecondOwner(acts: readonly Act[]): Wrong | null {
  const owners = new Map<number, Act>();
  for (const act of acts) {
    const owner = owners.get(act.generation) ?? act;
    owners.set(act.generation, owner);
    if (owner.client === act.client) continue;
    const reason = `Both ${owner.client} and ${act.client} had "${showName(act.by.key)}" in generation ${act.generation}. A partition has one owner in each generation.`;
    return { reason, operations: [owner.by, act.by] };
  }
  return null;
}

/** Each poll must continue after the member's last record, or begin at the group's committed offset. */
function findJump(acts: readonly Act[], deletes: boolean, losesReads: boolean): Wrong | null {
  const floorOf = floorsOf(acts);
  const committed = new Set([0]);
  // A commit with an unknown outcome may overwrite a later one.
  const pending = new Set<number>();
  const latest = new Map<string, Act>();
  let wasReset = false;
  for (const act of acts) {
    const { by, client, generation, offset } = act;
    if (by.op === "commit") {
      committed.add(offset);
      if (by.outcome === "info") pending.add(offset);
      continue;
    }
    const before = latest.get(client);
    latest.set(client, act);
    const wrong = (why: string, other?: Act): Wrong => ({
      reason: `${client} polled "${showName(by.key)}" from offset ${offset}, ${why}.`,
      operations: other === undefined ? [by] : [other.by, by],
    });
    if (act.isReset && !deletes && !losesReads) {
      return wrong(
        "because the log no longer had the offset where it had stopped, although no record may be deleted",
        before,
      );
    }
    wasReset ||= act.isReset;
    if (act.isReset || (before?.generation === generation && offset === offsetAfter(before))) continue;
    const floor = floorOf(generation);
    if (floor !== undefined && offset < floor.offset && !wasReset && !losesReads && !pending.has(offset)) {
      return wrong(`although the group had committed ${floor.offset}. An acknowledged commit is lost`, floor);
    }
    if (committed.has(offset) || deletes) continue;
    return wrong("which is neither after its last record nor a committed offset. It skips or repeats records", before);
  }
  return null;
}

function offsetAfter({ by, offset }: Act): number {
  return (sightingsOf(by).at(-1)?.offset ?? offset - 1) + 1;
}

/** Finds the last acknowledged commit before a generation. */
function floorsOf(acts: readonly Act[]): (generation: number) => Act | undefined {
  const commits = acts.filter(({ by }) => by.op === "commit" && by.outcome === "ok");
  const generations = commits
    .sort((one, other) => one.generation - other.generation)
    .map(({ generation }) => generation);
  return (generation) => commits[countBelow(generations, generation) - 1];
}
