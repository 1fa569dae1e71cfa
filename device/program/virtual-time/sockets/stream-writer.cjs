"use strict";
/** The sending half of a TCP socket. A write completes at once while the window has room, and otherwise when the peer has read. */

/** @import { Request } from "../internals.ts" */
const { AsyncResource } = require("node:async_hooks");
const { setImmediate } = require("node:timers");
const { requestRealNetwork } = require("../bench.cjs");
const { defined } = require("../defined.cjs");
const { nativeBinding } = require("../intercept.cjs");
const { inStep, uv } = require("./handles.cjs");
const { callSocket, writeSocket } = require("./socket-calls.cjs");

const { streamBaseState, kBytesWritten, kLastWriteWasAsync, kLastWriteErr } = defined(nativeBinding("stream_wrap"));

/** How much may be written that the peer has not read. It stands for the buffers of both machines. */
const windowBytes = 1 << 20;
/** Node's implementation of HTTP/2 has native timers and clocks. */
const http2Preface = Buffer.from("PRI * HTTP/2.0\r\n");

/** @typedef {Partial<Request> & { writeStatus?: null }} WriteRequest Node adds the callback to one that it gets back. */

class StreamWriter {
  bytesWritten = 0;
  hasEnded = false;
  #context;
  #idOf;
  #freeBytes = windowBytes;
  /** @type {{ rest: Buffer, request: WriteRequest, context: AsyncResource } | null} Node begins no write before the last has completed. */
  #pending = null;
  /** The error of the next write; 0 if the connection is whole. */
  #status = 0;
  #isStopped = false;

  /**
   * @param {AsyncResource} context
   * @param {() => number} idOf The socket gets its id only when it connects.
   */
  constructor(context, idOf) {
    this.#context = context;
    this.#idOf = idOf;
  }

  get queuedBytes() {
    return this.#pending?.rest.length ?? 0;
  }

  /**
   * @param {Request | null} given Later versions of Node 26 give no request, and expect one back if the write is pending.
   * @param {Uint8Array} bytes
   * @returns {number | object}
   */
  write(given, bytes) {
    streamBaseState[kBytesWritten] = bytes.length;
    streamBaseState[kLastWriteWasAsync] = 0;
    if (this.#status !== 0 || this.hasEnded) return this.#takeStatus();
    const all = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    if (this.bytesWritten === 0 && http2Preface.equals(all.subarray(0, http2Preface.length)))
      requestRealNetwork("with HTTP/2");
    this.bytesWritten += all.length;
    const rest = this.#send(all);
    if (rest.length === 0) return 0;
    this.#pending = { rest, request: given ?? { writeStatus: null }, context: new AsyncResource("Write") };
    streamBaseState[kLastWriteWasAsync] = 1;
    if (kLastWriteErr !== undefined) streamBaseState[kLastWriteErr] = 0;
    return given === null ? this.#pending.request : 0;
  }

  /** @param {() => void} onEnded */
  end(onEnded) {
    this.hasEnded = true;
    callSocket({ call: "end", id: this.#idOf() });
    setImmediate(onEnded);
  }

  /** @param {number} bytes How much more the peer has read. */
  extendWindow(bytes) {
    this.#freeBytes += bytes;
    inStep(this.#context, () => {
      if (this.#pending === null || this.#isStopped) return;
      this.#pending.rest = this.#send(this.#pending.rest);
      if (this.#pending.rest.length === 0) this.complete(0);
    });
  }

  /** @type {(status: number) => void} The connection has broken. A reader has its step first, as in libuv. */
  break(status) {
    this.#status = status;
    if (this.#pending !== null) inStep(this.#context, () => this.#isStopped || this.complete(this.#takeStatus()));
  }

  /** Sends nothing more, because the socket is being closed. */
  stop() {
    this.#isStopped = true;
  }

  /** @type {(status: number) => void} Completes the pending write, if there is one. */
  complete(status) {
    const pending = this.#pending;
    this.#pending = null;
    pending?.context.runInAsyncScope(() => defined(pending.request.oncomplete).call(pending.request, status));
  }

  /** A socket reports its own error only once. */
  #takeStatus() {
    const status = this.#status || uv.UV_EPIPE;
    this.#status = uv.UV_EPIPE;
    return status;
  }

  /** @type {(bytes: Buffer) => Buffer} Returns what does not fit into the window. */
  #send(bytes) {
    const length = Math.min(bytes.length, this.#freeBytes);
    this.#freeBytes -= length;
    if (length > 0) writeSocket(this.#idOf(), bytes.subarray(0, length));
    return bytes.subarray(length);
  }
}

module.exports = { StreamWriter };
