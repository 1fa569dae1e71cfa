/**
 * What happens in the cache, as in `events.jsonl`. In an event with an `index`, `atUs` is when the first board applied
 * that entry. A real bench has the time of the controller's next query, and the commit index reported before it.
 */

import type { NodeName } from "../../../hardware/model.ts";

/** Another node is the oldest of the cache's election. This ends the previous leader's token. */
export type CacheLeaderEvent = {
  readonly atUs: number;
  readonly kind: "cacheLeader";
  readonly index: number;
  /** `null`: no board leads from now on. A later token is higher. */
  readonly leader: { readonly board: NodeName; readonly token: number } | null;
};

/** A client of the workload has reached a leader that is new to it. The only one of these events that needs no log. */
export type CacheReachedEvent = {
  readonly atUs: number;
  readonly kind: "cacheReached";
  readonly client: string;
  readonly leader: NonNullable<CacheLeaderEvent["leader"]>;
};

/** Any event of the cache. */
export type CacheEvent = CacheLeaderEvent | CacheReachedEvent;
