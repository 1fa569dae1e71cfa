/**
 * A map with consistent views that can be read later, while the map changes.
 *
 * Taking a view copies only a list of references to buckets. Afterwards the first change in each bucket copies that
 * bucket, so a view needs memory only for what has changed since. Views need not be released.
 */

/** The number of buckets: few enough to copy their list, and enough to keep the buckets of a million keys small. */
export const bucketCount = 1_024;

type Bucket<Value> = {
  /** The map's generation when this bucket was created or copied. Views share it unless that is the current one. */
  readonly generation: number;
  readonly values: Map<string, Value>;
};

/** A map from strings to immutable values. */
export class CopyOnWriteMap<Value> {
  #buckets: (Bucket<Value> | null)[] = new Array(bucketCount).fill(null);
  /** The number of views and forks taken. */
  #generation = 0;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(key: string): Value | undefined {
    return this.#buckets[bucketOf(key)]?.values.get(key);
  }

  has(key: string): boolean {
    return this.#buckets[bucketOf(key)]?.values.has(key) ?? false;
  }

  set(key: string, value: Value): void {
    const values = this.#changeable(key);
    const sizeBefore = values.size;
    values.set(key, value);
    this.#size += values.size - sizeBefore;
  }

  /** Returns whether the key existed. */
  delete(key: string): boolean {
    if (!this.has(key)) return false;
    this.#size -= 1;
    return this.#changeable(key).delete(key);
  }

  /** The current content of one bucket, if it has any. A key's bucket never changes, so it can serve as a cursor. */
  bucket(place: number): ReadonlyMap<string, Value> | undefined {
    const values = this.#buckets[place]?.values;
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

  /** The values in a key's bucket. Copies the bucket first if a view may share it. */
  #changeable(key: string): Map<string, Value> {
    const place = bucketOf(key);
    const bucket = this.#buckets[place] ?? null;
    if (bucket?.generation === this.#generation) return bucket.values;
    const values = new Map(bucket?.values);
    this.#buckets[place] = { generation: this.#generation, values };
    return values;
  }
}

function* inOrder<Value>(buckets: readonly Bucket<Value>[]): Generator<readonly [string, Value]> {
  for (const bucket of buckets) {
    const items = [...bucket.values];
    if (items.length > 1) items.sort(([one], [other]) => (one < other ? -1 : 1));
    for (const item of items) yield item;
  }
}

function bucketOf(key: string): number {
  let hash = 0;
  for (let place = 0; place < key.length; place += 1) hash = (Math.imul(hash, 31) + key.charCodeAt(place)) | 0;
  return (hash ^ (hash >>> 10) ^ (hash >>> 20)) & (bucketCount - 1);
}
