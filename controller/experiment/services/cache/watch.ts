/** Reads the cache's leader from the tree of real boards: the oldest ephemeral node of the election names it. */

import { type Json, listOr, objectOr } from "../../../../device/json.ts";
import type { CacheEvent, CacheLeaderEvent } from "../../../../sim/services/cache/events.ts";
import { type Ask, askEach } from "../poller.ts";
import type { Watching } from "../service.ts";

const folder = "/zookeeper";
const listing = { op: "list", path: folder };
const candidateName = /^cache-leader-(.+)-\d{10}$/;

/** The board that leads the cache now, if one does. */
export async function findLeader(ask: Ask): Promise<ReadonlyMap<string, string>> {
  const leader = await leaderAmong(await ask("tree", listing), ask);
  return new Map(leader === null ? [] : [["the cache", leader.board]]);
}

/** Emits the changes of the leader. */
export function watchCache({ poller, nowUs, emit }: Watching<CacheEvent>): void {
  let token: number | undefined;
  void poller.follow("tree", listing, async (names, ask, index) => {
    const leader = await leaderAmong(names, ask);
    if (leader?.token !== token) emit({ atUs: nowUs(), kind: "cacheLeader", index, leader });
    token = leader?.token;
    return "done";
  });
}

async function leaderAmong(children: Json, ask: Ask): Promise<CacheLeaderEvent["leader"]> {
  const names = listOr(children)
    .map(String)
    .filter((name) => candidateName.test(name));
  const nodes = await askEach(names, (name) => ask("tree", { op: "get", path: `${folder}/${name}` }));
  const candidates = [...nodes].flatMap(([name, node]) => {
    const { session, czxid } = objectOr(node);
    return session === null ? [] : [{ board: name.replace(candidateName, "$1"), token: Number(czxid) }];
  });
  return candidates.sort((one, other) => one.token - other.token)[0] ?? null;
}
