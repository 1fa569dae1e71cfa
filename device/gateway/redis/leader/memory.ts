/**
 * Keeps the leader's copy within `maxmemory` and the cluster's quota, and deletes expired keys that no client asks for.
 *
 * Both work on samples, as in Redis, so that a new leader need not sort all keys first. Eviction takes the least recently
 * used sixteenth of each sample. In a cache that is no larger than a sample, that is the exact order of use.
 */

import { heapBytesPerKey, type Item } from "../../../machine/cache/index.ts";
import { bucketCount } from "../../../machine/copy-on-write-map.ts";
import type { Steps } from "../commands/index.ts";
import { maxmemoryBytesOf } from "../settings.ts";
import type { Context } from "./context.ts";
import type { Copy } from "./copy.ts";
import type { Layer } from "./layer.ts";

/** The most that a command may add: bytes as `maxmemory` counts them, and keys. */
export type Growth = { readonly bytes: number; readonly keys: number };

type Sampled = { readonly layer: Layer; readonly key: string; readonly item: Item; readonly use: number };

const sampleSize = 512;

/** The cache leaves the rest of the quota to the nodes of its election, and to writes that are on their way. */
const quotaShare = 0.95;
/** What a script or a transaction may take beyond that, since it cannot evict. */
const atomicShare = 0.02;

/** The memory of one leader. */
export class Memory {
  readonly #context: Context;
  readonly #copy: Copy;
  readonly #bytesMax: number;
  /** The heap that the quota leaves to the cache. */
  #heapBytesMax = 0;
  #atomicBytes = 0;
  /** Set while a script or a transaction runs: whether the cache was within `maxmemory` at its start. */
  #atomic: { readonly hadRoom: boolean } | null = null;
  /** The keys to evict next, the least recently used last. */
  #victims: Sampled[] = [];
  /** Where the last samples ended. They take a bucket of each database in turn. */
  readonly #cursors = { eviction: 0, expiry: 0 };

  constructor(context: Context, copy: Copy) {
    this.#context = context;
    this.#copy = copy;
    this.#bytesMax = maxmemoryBytesOf(context.settings);
    this.measure();
  }

  /** Call when the state of any machine has changed. */
  measure(): void {
    const { quotaBytes, stateBytes } = this.#context.host.cluster();
    this.#heapBytesMax = quotaShare * quotaBytes - (stateBytes - this.#copy.machine.heapBytes);
    this.#atomicBytes = atomicShare * quotaBytes;
  }

  fits(growth: Growth): boolean {
    return this.#copy.usedBytes + growth.bytes <= this.#bytesMax && this.fitsQuota(growth);
  }

  fitsQuota({ bytes, keys }: Growth): boolean {
    const { usedBytes, keyCount, answerBytes } = this.#copy;
    const bytesMax = this.#heapBytesMax + (this.#atomic === null ? 0 : this.#atomicBytes);
    return usedBytes + bytes + heapBytesPerKey * (keyCount + keys) + answerBytes <= bytesMax;
  }

  /** Runs steps during which no key is evicted. As in Redis, they may exceed `maxmemory` if they begin within it. */
  *atomically<Result>(steps: Steps<Result>): Steps<Result> {
    this.#atomic = { hadRoom: this.#copy.usedBytes <= this.#bytesMax };
    const result = yield* steps;
    this.#atomic = null;
    return result;
  }

  /** Evicts keys for a command, and returns whether it may run. As in Redis, the last one may exceed `maxmemory`. */
  *makeRoom(growth: Growth): Steps<boolean> {
    if (this.fits(growth)) return true;
    const hasRoom = this.#atomic === null ? yield* this.#evictFor(growth) : this.#atomic.hadRoom;
    if (hasRoom && this.fitsQuota(growth)) return true;
    this.#copy.showAll();
    return false;
  }

  *#evictFor(growth: Growth): Steps<boolean> {
    const copy = this.#copy;
    if (copy.usedBytes + growth.bytes <= this.#bytesMax) {
      this.#context.host.warn("the cluster's quota leaves the cache less than its maxmemory; raise the quota", {});
    }
    const isPossible = growth.bytes <= Math.min(this.#bytesMax, this.#heapBytesMax - copy.answerBytes);
    for (let count = 1; isPossible && !this.fits(growth) && this.#evict(); count += 1) if (count % 32 === 0) yield;
    return isPossible && copy.usedBytes <= this.#bytesMax;
  }

  /** Deletes the expired keys of one sample. Returns whether they were so many that the next should follow at once. */
  expireSome(): boolean {
    const sample = this.#sample("expiry", true);
    const expired = sample.filter(({ layer, key, item }) => layer.removeIfExpired(key, item));
    return this.#copy.settings.deletesExpired && sample.length >= sampleSize && 10 * expired.length >= sample.length;
  }

  /** Evicts one key. Returns `false` if the policy leaves none. */
  #evict(): boolean {
    const { eviction } = this.#context.settings;
    if (eviction === "noeviction") return false;
    for (;;) {
      if (this.#victims.length === 0) {
        const sample = this.#sample("eviction", eviction === "volatile-lru").sort((one, other) => other.use - one.use);
        this.#victims = sample.slice(-Math.ceil(sample.length / 16));
      }
      const victim = this.#victims.pop();
      if (victim === undefined) return false;
      const { layer, key, use } = victim;
      const item = layer.peek(key);
      if (item?.use !== use) continue;
      if (!layer.removeIfExpired(key, item) || !this.#copy.settings.deletesExpired) layer.remove(key, "evicted");
      return true;
    }
  }

  /** The keys of the next buckets: at least `sampleSize`, or all. */
  #sample(purpose: "eviction" | "expiry", onlyExpiring: boolean): Sampled[] {
    const layers = this.#copy.databases.filter((layer) => !onlyExpiring || layer.mayExpire);
    const sample: Sampled[] = [];
    const found: [string, Item][] = [];
    const places = layers.length * bucketCount;
    for (let seen = 0; seen < places && sample.length < sampleSize; seen += 1) {
      const cursor = (this.#cursors[purpose] + 1) % places;
      this.#cursors[purpose] = cursor;
      const layer = layers[cursor % layers.length];
      if (layer === undefined) break;
      layer.collect(Math.floor(cursor / layers.length), onlyExpiring, found);
      if (found.length > 0) for (const [key, item] of found.splice(0)) sample.push({ layer, key, item, use: item.use });
    }
    return sample;
  }
}
