/**
 * A seeded pseudo-random generator with the same numbers on every machine: sfc32 (Chris Doty-Humphrey, PractRand),
 * integers only.
 */

/** A seeded pseudo-random generator. */
export type Random = {
  /** Returns a uniformly distributed whole number, at least `min` and less than `max`. Throws unless `min < max`. */
  between(min: number, max: number): number;
  /** Returns true with probability `numerator / denominator`. */
  chance(numerator: number, denominator: number): boolean;
  /** Returns one of `items`. Throws if there are none. */
  pick<Item>(items: readonly Item[]): Item;
  /** Creates an independent generator for `purpose`, so that one part's numbers never depend on another's draws. */
  fork(purpose: string): Random;
};

const two32 = 4_294_967_296;

/** Creates the generator for `seed`, any text or whole number. */
export function createRandom(seed: string | number): Random {
  const text = String(seed);
  let a = hashText(text, 0x9e3779b9);
  let b = hashText(text, 0x243f6a88);
  let c = hashText(text, 0xb7e15162);
  let counter = 1;

  function next(): number {
    const sum = (((a + b) | 0) + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = ((c << 21) | (c >>> 11)) + sum;
    c |= 0;
    return sum >>> 0;
  }
  for (let round = 0; round < 12; round += 1) next();

  /** Returns a number less than `range`. Rejects draws from the incomplete last interval, to avoid bias. */
  function below(range: number): number {
    if (range > two32) return ((next() & 0x1fffff) * two32 + next()) % range;
    for (;;) {
      const drawn = next();
      // Not `%`, which is slow for numbers beyond 31 bits.
      const intervalStart = Math.floor(drawn / range) * range;
      if (intervalStart + range <= two32) return drawn - intervalStart;
    }
  }

  return {
    between(min, max) {
      if (!(min < max)) throw new RangeError(`The range from ${min} to ${max} is empty: min must be less than max.`);
      return min + below(max - min);
    },
    chance(numerator, denominator) {
      return below(denominator) < numerator;
    },
    pick(items) {
      const item = items[below(Math.max(items.length, 1))];
      if (item === undefined) throw new RangeError("Cannot pick from an empty list.");
      return item;
    },
    fork(purpose) {
      return createRandom(`${text}/${purpose}`);
    },
  };
}

/** The items in a random order. With `count`, only that many are drawn. */
export function shuffled<Item>(items: readonly Item[], random: Random, count = items.length): readonly Item[] {
  const left = [...items];
  const drawn: Item[] = [];
  while (drawn.length < count && left.length > 0) drawn.push(...left.splice(random.between(0, left.length), 1));
  return drawn;
}

/** A 32-bit hash of a text, with the mixing steps of MurmurHash3. */
function hashText(text: string, start: number): number {
  let hash = start | 0;
  for (let position = 0; position < text.length; position += 1) {
    let block = Math.imul(text.charCodeAt(position), 0xcc9e2d51);
    block = (block << 15) | (block >>> 17);
    hash ^= Math.imul(block, 0x1b873593);
    hash = (hash << 13) | (hash >>> 19);
    hash = (Math.imul(hash, 5) + 0xe6546b64) | 0;
  }
  hash ^= text.length;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
