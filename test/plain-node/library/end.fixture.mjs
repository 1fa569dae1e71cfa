/** One end of a TCP connection, with the steps that a program can take on it. */

import { outcomeOf } from "./batch.fixture.mjs";

/** More than the buffers of a new connection hold. */
const floodBytes = 8 << 20;
/** Each byte of a stream is its position modulo this prime, so that a receiver notices any gap or repetition. */
const period = 251;
const pattern = Buffer.alloc(floodBytes + period, Buffer.from(Array.from({ length: period }, (_, at) => at)));
/** Beyond this, the sizes of buffers decide how much arrives before a reset. */
const countedBytesMax = 4_096;

/** Records the events of a socket, without the borders of chunks. */
export class End {
  /** @type {string[]} */
  events = [];
  /** The bytes that the program has passed to `write`. */
  sentBytes = 0;
  receivedBytes = 0;
  socket;

  /** @type {(socket: import("node:net").Socket, options: { isPaused: boolean }) => End} Takes a paused socket. */
  constructor(socket, { isPaused }) {
    this.socket = socket;
    for (const name of ["end", "finish", "drain", "close"]) socket.on(name, () => this.events.push(name));
    socket.on("error", (error) => this.events.push(`error: ${outcomeOf(error)}`));
    socket.on("data", (chunk) => this.#receive(chunk));
    if (!isPaused) socket.resume();
  }

  /** Changes with everything that happens at this end. */
  get progress() {
    return [this.events, this.socket.bytesRead, this.socket.writableLength];
  }

  /** @type {(peer: End) => boolean} Whether a further event is certain, however long the kernel needs for it. */
  awaits({ socket: peer }) {
    const { readableFlowing, readableEnded, destroyed, bytesRead } = this.socket;
    if (!readableFlowing || readableEnded || destroyed) return false;
    return peer.destroyed || peer.writableFinished || peer.writableLength > 0 || bytesRead < peer.bytesWritten;
  }

  /** @param {number} length */
  write(length) {
    const start = this.sentBytes % period;
    if (this.socket.writable) this.sentBytes += length;
    this.socket.write(pattern.subarray(start, start + length), (error) =>
      this.events.push(`write: ${outcomeOf(error)}`),
    );
  }

  flood() {
    this.write(floodBytes);
  }

  end() {
    this.socket.end();
  }

  destroy() {
    this.socket.destroy();
  }

  destroySoon() {
    this.socket.destroySoon();
  }

  /** After `end`, libuv refuses a reset, and Node then never closes the socket. */
  reset() {
    if (this.socket.writable) this.socket.resetAndDestroy();
  }

  pause() {
    this.socket.pause();
  }

  resume() {
    this.socket.resume();
  }

  async idle() {
    if (this.socket.destroyed) return;
    await new Promise((resolve) => this.socket.setTimeout(2, resolve));
    this.socket.setTimeout(0);
    this.events.push("timeout");
  }

  /** @param {Buffer} chunk */
  #receive(chunk) {
    const start = this.receivedBytes % period;
    if (!chunk.equals(pattern.subarray(start, start + chunk.length))) this.events.push("wrong bytes");
    this.receivedBytes += chunk.length;
    if (this.events.at(-1)?.startsWith("data")) this.events.pop();
    this.events.push(`data: ${this.receivedBytes > countedBytesMax ? "many" : this.receivedBytes}`);
  }
}
