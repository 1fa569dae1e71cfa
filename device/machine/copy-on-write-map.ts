/**
 * A map with consistent views that can be read later, while the map changes.
 *
 * Taking a view copies only a list of references to buckets. Afterwards a bucket that changes is copied, so a view needs
 * memory only for what has changed since. Views need not be released.
 *
 * A few thousand changes reach every bucket, and must not copy the whole map in one turn. So a large bucket first collects
 * its changes in a patch, and each is copied after another number of them.
 */

/** The number of buckets: few enough to copy their list, and enough to keep the buckets of a million keys small. */
export const bucketCount = 1_024;

type Bucket<Value> = {
  /** The map's generation when this bucket was created or copied. Views share it unless that is the current one. */
  readonly generation: number;
  readonly values: Map<string, Value>;
  /** The changes to `values`, which an earlier generation shares; `undefined` is a deletion. `null` if `values` is its own. */
  readonly patch: Map<string, Value | undefined> | null;
};

/** A map from strings to immutable values. */
export class CopyOnWriteMap<Value extends NonNullable<unknown>> {
  #buckets: (Bucket<Value> | null)[] = new Array(bucketCount).fill(null);
  /** The number of views and forks taken. */
  #generation = 0;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(key: string): Value | undefined {
    const bucket = this.#buckets[bucketOf(key)];
    return bucket?.patch?.has(key) === true ? bucket.patch.get(key) : bucket?.values.get(key);
  }

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  set(key: string, value: Value): void {
    const { values, patch } = this.#changeable(key);
    if (patch === null) {
      const sizeBefore = values.size;
      values.set(key, value);
      this.#size += values.size - sizeBefore;
    } else {
      if (!this.has(key)) this.#size += 1;
      patch.set(key, value);
    }
  }

  /** Returns whether the key existed. */
  delete(key: string): boolean {
    if (!this.has(key)) return false;
    this.#size -= 1;
    const { values, patch } = this.#changeable(key);
    if (patch === null) values.delete(key);
    else patch.set(key, undefined);
    return true;
  }

  /** The current content of one bucket, if it has any. A key's bucket never changes, so it can serve as a cursor. */
  bucket(place: number): ReadonlyMap<string, Value> | undefined {
    const bucket = this.#buckets[place] ?? null;
    const values = (bucket === null || bucket.patch === null ? bucket : this.#copy(place))?.values;
    return values?.size === 0 ? undefined : values;
  }

  /** Takes a view of the current keys and values. Their order depends only on the keys. */
  view(): Iterable<readonly [key: string, value: Value]> {
    if (this.#size === 0) return [];
    this.#generation += 1;
    return inOrder(this.#buckets.filter((bucket) => bucket !== null));
  }

  /** Returns a map with the same content that changes independently. It costs as little as a view. */
  fork(): CopyOnWriteMap<Value> {
    this.#generation += 1;
    const fork = new CopyOnWriteMap<Value>();
    fork.#buckets = [...this.#buckets];
    fork.#generation = this.#generation;
    fork.#size = this.#size;
    return fork;
  }

  /** A key's bucket, which no view shares, or whose patch no view shares. */
  #changeable(key: string): Bucket<Value> {
    const place = bucketOf(key);
    const bucket = this.#buckets[place] ?? null;
    const generation = this.#generation;
    if (bucket?.generation === generation && bucket.patch === null) return bucket;
    if (bucket === null || (bucket.patch?.size ?? 0) >= patchSizeMax(place, bucket.values.size))
      return this.#copy(place);
    if (bucket.generation === generation) return bucket;
    const patched = { generation, values: bucket.values, patch: new Map(bucket.patch) };
    this.#buckets[place] = patched;
    return patched;
  }

  #copy(place: number): Bucket<Value> {
    const copy = { generation: this.#generation, values: copyOf(this.#buckets[place] ?? null), patch: null };
    this.#buckets[place] = copy;
    return copy;
  }
}

/** From none to a quarter of the bucket's keys, evenly over the places. */
function patchSizeMax(place: number, size: number): number {
  return Math.floor((size * place) / (4 * bucketCount));
}

function copyOf<Value>(bucket: Bucket<Value> | null): Map<string, Value> {
  const values = new Map(bucket?.values);
  for (const [key, value] of bucket?.patch ?? []) {
    if (value === undefined) values.delete(key);
    else values.set(key, value);
  }
  return values;
}

function* inOrder<Value>(buckets: readonly Bucket<Value>[]): Generator<readonly [string, Value]> {
  for (const bucket of buckets) {
    const items = [...(bucket.patch === null ? bucket.values : copyOf(bucket))];
    if (items.length > 1) items.sort(([one], [other]) => (one < other ? -1 : 1));
    for (const item of items) yield item;
  }
}

function bucketOf(key: string): number {
  let hash = 0;
  for (let place = 0; place < key.length; place += 1) hash = (Math.imul(hash, 31) + key.charCodeAt(place)) | 0;
  return (hash ^ (hash >>> 10) ^ (hash >>> 20)) & (bucketCount - 1);
}
