"use strict";
/** Random numbers from the seed of this node's start. */

const { createHash } = require("node:crypto");

/**
 * Creates a generator of numbers in [0, 1): sfc32, as in `device/random.ts`. Its 128 bits of state keep the streams of all
 * nodes apart, and each number has 53 bits, so that random ids collide no more often than under plain Node.
 *
 * @param {string} stream Generators of different streams do not affect each other.
 * @returns {() => number}
 */
function createRandom(stream = "") {
  const seed = stream + (process.env["ADRIFT_SEED"] ?? "");
  const digest = createHash("sha256").update(seed).digest();
  let a = digest.readInt32LE(0);
  let b = digest.readInt32LE(4);
  let c = digest.readInt32LE(8);
  let counter = digest.readInt32LE(12);

  function next32() {
    const sum = (a + b + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + sum) | 0;
    return sum >>> 0;
  }
  return () => (next32() * 2 ** 21 + (next32() >>> 11)) / 2 ** 53;
}

module.exports = { createRandom };
