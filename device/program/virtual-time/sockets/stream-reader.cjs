"use strict";
/**
 * The receive buffer of a TCP socket. TCP keeps no borders between writes: a read gets all that has arrived. The seed sometimes
 * cuts that in two at any byte, and sometimes delays a read, so that later bytes join it.
 */

/** @import { AsyncResource } from "node:async_hooks" */
/** @import { TcpHandle } from "../internals.ts" */
const { agenda } = require("../agenda.cjs");
const { defined } = require("../defined.cjs");
const { nativeBinding } = require("../intercept.cjs");
const { createDelayRandom } = require("../seeded.cjs");
const { inStep } = require("./handles.cjs");
const { readSocket } = require("./socket-calls.cjs");

const { streamBaseState, kReadBytesOrError, kArrayBufferOffset } = defined(nativeBinding("stream_wrap"));

const random = createDelayRandom("sockets/", agenda);
const shares = { cut: 1 / 8, delayed: 1 / 16 };
/** The size of Node's reads. */
const readBytesMax = 64 << 10;

class StreamReader {
  bytesRead = 0;
  isReading = false;
  /** @type {Uint8Array | null} The buffer of the option `onread`. */
  userBuffer = null;
  #handle;
  #context;
  #idOf;
  /** @type {Buffer[]} */
  #unread = [];
  /** @type {number | null} The end of the stream, or the error, that follows the unread bytes. */
  #ending = null;
  #isScheduled = false;

  /**
   * @param {TcpHandle} handle
   * @param {AsyncResource} context
   * @param {() => number} idOf The socket gets its id only when it connects.
   */
  constructor(handle, context, idOf) {
    this.#handle = handle;
    this.#context = context;
    this.#idOf = idOf;
  }

  get hasUnread() {
    return this.#unread.length > 0;
  }

  get hasEnded() {
    return this.#ending !== null;
  }

  start() {
    this.isReading = true;
    this.#schedule();
  }

  stop() {
    this.isReading = false;
  }

  /** @param {Buffer} bytes */
  add(bytes) {
    this.#unread.push(bytes);
    this.#schedule();
  }

  /** @param {number} status `UV_EOF` or an error. */
  end(status) {
    this.#ending ??= status;
    this.#schedule();
  }

  #schedule() {
    if (this.#isScheduled || !this.isReading || !(this.hasUnread || this.hasEnded)) return;
    this.#isScheduled = true;
    inStep(this.#context, () => this.#read(), this.hasUnread && random() < shares.delayed ? 1 : 0);
  }

  #read() {
    this.#isScheduled = false;
    if (!this.isReading) return;
    if (!this.hasUnread) {
      this.isReading = false;
      this.#deliver(defined(this.#ending), undefined);
      return;
    }
    const chunk = this.#takeChunk();
    this.#schedule();
    if (this.userBuffer === null) this.#deliver(chunk.length, new Uint8Array(chunk).buffer);
    else {
      this.userBuffer.set(chunk);
      this.userBuffer = this.#deliver(chunk.length, undefined) ?? this.userBuffer;
    }
  }

  get #readBytes() {
    return this.userBuffer?.length ?? readBytesMax;
  }

  #takeChunk() {
    const all = this.#unread.length === 1 ? defined(this.#unread[0]) : Buffer.concat(this.#unread);
    const available = Math.min(all.length, this.#readBytes);
    const length = random() < shares.cut ? 1 + Math.floor(random() * available) : available;
    this.#unread = length < all.length ? [all.subarray(length)] : [];
    this.bytesRead += length;
    readSocket(this.#idOf(), length);
    return all.subarray(0, length);
  }

  /**
   * Node's callback takes the length, or the error, from a shared array.
   *
   * @type {(lengthOrStatus: number, arrayBuffer: ArrayBuffer | undefined) => Uint8Array | undefined}
   */
  #deliver(lengthOrStatus, arrayBuffer) {
    streamBaseState[kReadBytesOrError] = lengthOrStatus;
    streamBaseState[kArrayBufferOffset] = 0;
    return this.#handle.onread(arrayBuffer);
  }
}

module.exports = { StreamReader };
