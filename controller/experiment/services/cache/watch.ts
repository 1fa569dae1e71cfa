/** Reads the cache's leader from the tree of real boards: the oldest ephemeral node of the election names it. */

import { type Json, listOr, objectOr } from "../../../../device/json.ts";
import type { CacheEvent, CacheLeaderEvent } from "../../../../sim/services/cache/events.ts";
import { type Ask, askEach } from "../poller.ts";
import type { Watching } from "../service.ts";

type Candidate = NonNullable<CacheLeaderEvent["leader"]>;

const folder = "/zookeeper";
const listing = { op: "list", path: folder };
const candidateName = /^cache-leader-(.+)-\d{10}$/;

/** The board that leads the cache now, if one does. */
export async function findLeader(ask: Ask): Promise<ReadonlyMap<string, string>> {
  const [leader] = await findCandidates(ask);
  return new Map(leader === undefined ? [] : [["the cache", leader.board]]);
}

/** The boards in the election now. The first one leads. */
export async function findCandidates(ask: Ask): Promise<readonly Candidate[]> {
  return candidatesAmong(await ask("tree", listing), ask);
}

/** Emits the changes of the leader. */
export function watchCache({ poller, nowUs, emit }: Watching<CacheEvent>): void {
  let token: number | undefined;
  void poller.follow("tree", listing, async (names, ask, index) => {
    const [leader = null] = await candidatesAmong(names, ask);
    if (leader?.token !== token) emit({ atUs: nowUs(), kind: "cacheLeader", index, leader });
    token = leader?.token;
    return "done";
  });
}

async function candidatesAmong(children: Json, ask: Ask): Promise<readonly Candidate[]> {
  const names = listOr(children)
    .map(String)
    .filter((name) => candidateName.test(name));
  const nodes = await askEach(names, (name) => ask("tree", { op: "get", path: `${folder}/${name}` }));
  const candidates = [...nodes].flatMap(([name, node]) => {
    const { session, czxid } = objectOr(node);
    return session === null ? [] : [{ board: name.replace(candidateName, "$1"), token: Number(czxid) }];
  });
  return candidates.sort((one, other) => one.token - other.token);
}
