"use strict";
/**
 * Turns lines into the chunks of standard input. A pipe keeps no borders between writes: a reader gets all that has arrived, up
 * to the size of its buffer. So lines that are due together form one chunk, and the seed sometimes cuts that in two.
 */

const { callerFile } = require("./intercept.cjs");
const { createRandom } = require("./seeded.cjs");

const random = createRandom("pipe/");
const cutShare = 1 / 8;
/** The size of Node's reads. Only there is a chunk cut within a character. */
const readBytesMax = 64 << 10;

class Pipe {
  /** Whether the program reads chunks itself. Unless it does, their borders have no effect. Never reset. */
  hasChunkReader = false;
  /** The bytes that the program has not received yet. */
  #unread = Buffer.alloc(0);
  /** A real program reads `init` from an empty pipe, and so gets it whole. */
  #isFirstRead = true;

  get isEmpty() {
    return this.#unread.length === 0;
  }

  /** @param {import("node:stream").Readable} input Is watched for readers other than `node:readline`. */
  watch(input) {
    input.on("newListener", (event) => {
      if (event !== "data" && event !== "readable") return;
      this.hasChunkReader ||= !callerFile(/^node:(events|internal\/streams\/readable)$/).includes("internal/readline");
    });
  }

  /** @param {string[]} lines */
  write(lines) {
    this.#unread = Buffer.from(lines.join(""));
  }

  /** @returns {Buffer} The next chunk. */
  read() {
    const isCut = this.hasChunkReader && !this.#isFirstRead && random() < cutShare;
    this.#isFirstRead = false;
    const length = Math.min(isCut ? this.#drawCut() : this.#unread.length, readBytesMax);
    const chunk = this.#unread.subarray(0, length);
    this.#unread = this.#unread.subarray(length);
    return chunk;
  }

  /** A length that ends with a whole character of UTF-8, whose further bytes begin with the bits 10. */
  #drawCut() {
    let length = 1 + Math.floor(random() * this.#unread.length);
    while (length < this.#unread.length && this.#unread.readUInt8(length) >> 6 === 0b10) length += 1;
    return length;
  }
}

/** The standard input of this process. */
const pipe = new Pipe();

module.exports = { pipe };
