/** The settings of the cache. They should be the same on all boards; those of the cache's leader apply. */

/** The settings under `redis` in `board.yaml`, besides the address. */
export type CacheSettings = {
  /** Whether a reply waits until its changes are in the log, or is sent at once. */
  readonly mode: "majority" | "best-effort";
  /** In `best-effort`: the most acknowledged changes that are not in the log yet. Further replies wait. */
  readonly lagMax: number | "none";
  /**
   * What a board does while no leader answers it. `wait` holds commands for up to 5 s; `work` does the work of `FETCH`
   * without caching it; `stale` serves reads from this board's state. All other commands on keys get `-TRYAGAIN`.
   */
  readonly between: "wait" | "work" | "stale";
  /** How long a silent leader keeps its place. `null`: 1 s, or 1.5 times Raft's longest election timeout if that is more. */
  readonly sessionMs: number | null;
  /** The limit for the bytes of keys and values, plus 64 for each key and field. The cluster's quota may limit it further. */
  readonly maxmemoryMegabytes: number;
  /** Which keys a full cache evicts: those with a time to live, any, or none. */
  readonly eviction: "volatile-lru" | "allkeys-lru" | "noeviction";
  /** The URL below which `FETCH` gets missing keys. `null`: a missing key is an error. */
  readonly origin: string | null;
  /** The version that `INFO` and `HELLO` report. It is not in `cacheDefaults`, because older releases refuse the key in files. */
  readonly version?: string | undefined;
};

/** The defaults. */
export const cacheDefaults: CacheSettings = {
  mode: "majority",
  lagMax: 1_000,
  between: "wait",
  sessionMs: null,
  maxmemoryMegabytes: 32,
  eviction: "noeviction",
  origin: null,
};

/** The memory limit in bytes. A megabyte has 1,000,000 bytes, as in `quotaMegabytes`. */
export function maxmemoryBytesOf({ maxmemoryMegabytes }: CacheSettings): number {
  return Math.round(maxmemoryMegabytes * 1_000_000);
}
