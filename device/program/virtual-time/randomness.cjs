"use strict";
/** Randomness from the seed. Node's own function runs first and checks the arguments. Then its result is overwritten. */

const crypto = require("node:crypto");
const { intercept } = require("./intercept.cjs");
const { schedule } = require("./operations.cjs");
const { createRandom } = require("./seeded.cjs");

const random = createRandom();

/** @typedef {Parameters<typeof crypto.randomFillSync>} FillArgs */

/** Replaces `Math.random`, and the random bytes, integers, UUIDs and secret keys of `crypto`. */
function replaceRandomness() {
  const { randomFillSync } = crypto;
  /** @param {FillArgs} args */
  const fillChecked = (args) => fill(randomFillSync(...args), args[1], args[2]);
  replaceMathRandom(Math);
  intercept(crypto, "randomFillSync", (_original, args) => fillChecked(args));
  intercept(crypto, "randomFill", (original, /** @type {FillArgs} */ args) =>
    typeof args.at(-1) === "function" ? answer(args, fillChecked) : original(...args),
  );
  intercept(crypto, "randomBytes", (/** @type {(size: number) => Buffer} */ original, args) =>
    answer(args, (given) => fill(original(...given))),
  );
  intercept(crypto, "randomInt", (original, /** @type {[number, number?]} */ args) =>
    answer(args, (given) => {
      original(...given);
      const [min, max] = given[1] === undefined ? [0, given[0]] : [given[0], given[1]];
      return min + Math.floor(random() * (max - min));
    }),
  );
  // Also changes `crypto.getRandomValues`.
  intercept(crypto.webcrypto, "getRandomValues", (original, args) => fill(original(...args)));
  for (const owner of [crypto, crypto.webcrypto]) replaceUuid(owner, "randomUUID", 4);
  replaceUuid(crypto, "randomUUIDv7", 7);
  for (const alias of ["prng", "pseudoRandomBytes", "rng"]) Reflect.set(crypto, alias, crypto.randomBytes);
  /** @type {(key: crypto.KeyObject) => crypto.KeyObject} */
  const redraw = (key) => crypto.createSecretKey(fill(key.export()));
  const { generateKeySync } = crypto;
  intercept(crypto, "generateKeySync", (original, args) => redraw(original(...args)));
  intercept(crypto, "generateKey", (original, [type, options, callback]) => {
    if (typeof callback !== "function") return original(type, options, callback);
    process.nextTick(callback, null, redraw(generateKeySync(type, options)));
  });
}

/** @param {Math} math That of any context. */
function replaceMathRandom(math) {
  intercept(math, "random", random);
}

/**
 * Returns the drawn value, or passes it to the callback if the arguments end with one.
 *
 * @type {<Args extends unknown[]>(args: Args, draw: (given: Args) => unknown) => unknown}
 */
function answer(args, draw) {
  const callback = args.at(-1);
  if (typeof callback !== "function") return draw(args);
  const value = draw(/** @type {typeof args} */ (args.slice(0, -1)));
  schedule((complete) => complete(() => process.nextTick(callback, null, value)));
}

/**
 * `offset` and `size` count the elements of `target`.
 *
 * @template {ArrayBufferLike | ArrayBufferView} Target
 * @param {Target} target
 */
function fill(target, offset = 0, size = Number.POSITIVE_INFINITY) {
  const width = "BYTES_PER_ELEMENT" in target ? Number(target.BYTES_PER_ELEMENT) : 1;
  const all = ArrayBuffer.isView(target)
    ? new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
    : new Uint8Array(target);
  const bytes = all.subarray(offset * width, (offset + size) * width);
  for (let at = 0; at < bytes.length; at += 1) bytes[at] = random() * 2 ** 32;
  return target;
}

/** @type {(owner: object, name: string, version: 4 | 7) => void} */
function replaceUuid(owner, name, version) {
  intercept(owner, name, (original, args) => {
    original(...args);
    const bytes = fill(Buffer.alloc(16));
    if (version === 7) bytes.writeUIntBE(Date.now(), 0, 6);
    bytes[6] = (bytes.readUInt8(6) & 0x0f) | (version << 4);
    bytes[8] = (bytes.readUInt8(8) & 0x3f) | 0x80;
    return bytes.toString("hex").replace(/(.{8})(.{4})(.{4})(.{4})(.{12})/, "$1-$2-$3-$4-$5");
  });
}

module.exports = { replaceMathRandom, replaceRandomness };
