"use strict";
/** Random numbers from the seed of this node's start. */

const { createHash } = require("node:crypto");

const mixingRounds = 12;

/**
 * Creates a generator of numbers in [0, 1): sfc32, as in `device/random.ts`. Its 128 bits of state keep the streams of all
 * nodes apart, and each number has 53 bits, so that random ids collide no more often than under plain Node.
 *
 * @param {string} stream Generators of different streams do not affect each other.
 * @returns {() => number}
 */
function createRandom(stream = "") {
  return generatorOf(digestOf(stream + (process.env["ADRIFT_SEED"] ?? "")), 0);
}

/**
 * Creates a generator for delays. With `ADRIFT_DELAY_SEED`, its numbers depend on the node and the time, and not on earlier draws or
 * starts. A failure that needs certain delays then survives when shrinking drops an earlier request or fault.
 *
 * @param {string} stream
 * @param {{ readonly nowMs: number }} clock
 * @returns {() => number}
 */
function createDelayRandom(stream, clock) {
  const { ADRIFT_DELAY_SEED: seed, ADRIFT_NODE: node } = process.env;
  if (seed === undefined) return createRandom(stream);
  const digest = digestOf(`${stream}${node}/${seed}`);
  let moment = { atMs: 0, random: generatorOf(digest, 0) };
  return () => {
    const atMs = clock.nowMs;
    if (atMs !== moment.atMs) moment = { atMs, random: generatorOf(digest, atMs) };
    return moment.random();
  };
}

/** @type {(seed: string) => Buffer} */
function digestOf(seed) {
  return createHash("sha256").update(seed).digest();
}

/** @type {(digest: Buffer, variant: number) => () => number} */
function generatorOf(digest, variant) {
  let a = digest.readInt32LE(0) ^ variant;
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
  // Variants differ in few bits, which must spread first.
  for (let round = 0; variant !== 0 && round < mixingRounds; round += 1) next32();
  return () => (next32() * 2 ** 21 + (next32() >>> 11)) / 2 ** 53;
}

module.exports = { createDelayRandom, createRandom };
