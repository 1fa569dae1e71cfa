/** The stream between the embedded broker and one client. It enforces the broker's limits. */

import { Duplex } from "node:stream";
import { brokerLimits } from "./broker-limits.ts";
import type { ClientAccount } from "./client-account.ts";
import { WholePackets } from "./whole-packets.ts";

/** Why a connection must be closed. */
export type DisconnectReason = "a packet is too long" | "a packet is malformed" | "it reads too slowly";

type Chunk = { readonly chunk: Buffer | string; readonly encoding: BufferEncoding };

/**
 * A socket or WebSocket with limits.
 *
 * - Reading stops at a packet that is too long, before its body is buffered.
 * - Every chunk that it emits ends with a complete packet. After each chunk, aedes waits until it has handled a
 *   packet, so it would wait forever after a chunk that holds a part of one.
 * - Writing never blocks. A broker that waits for one slow reader, such as a board with a cut cable, delays all clients
 *   that publish to it. Instead, the stream asks for a disconnect once too many bytes are waiting.
 * - A client that sends more than its account allows is read more slowly.
 * - The first packet written in a turn of the event loop is sent immediately, the others of the turn in one system call.
 */
export class BoundedStream extends Duplex {
  readonly #transport: Duplex;
  readonly #disconnect: (reason: DisconnectReason) => void;
  readonly #packets = new WholePackets(brokerLimits.connectBytesMax, brokerLimits.packetBytesMax);
  #isCorked = false;
  #hasWrittenThisTurn = false;
  /** Whether aedes is ready for more data. */
  #isWanted = true;
  /** Whether the account's rate limit has stopped reading. */
  #isPaused = false;

  /** The account that is charged for received data; `null`: no rate limit. */
  account: ClientAccount | null = null;

  /** Called when bytes arrive that complete no packet. */
  onPartialPacket: () => void = () => {};

  constructor(transport: Duplex, disconnect: (reason: DisconnectReason) => void) {
    super({ allowHalfOpen: false, decodeStrings: false, writableHighWaterMark: Number.MAX_SAFE_INTEGER });
    this.#transport = transport;
    this.#disconnect = disconnect;
    transport.on("data", (bytes: Buffer) => this.#receive(bytes));
    transport.on("end", () => this.push(null));
    transport.on("error", (error) => this.destroy(error));
    // A client may close immediately after its last message, which aedes still has to read.
    transport.on("close", () => {
      if (!transport.readableEnded) this.destroy();
    });
  }

  /** Bytes that the client has not read yet. */
  get waitingBytes(): number {
    return this.#transport.writableLength;
  }

  /**
   * Without a size, returns all buffered chunks, where Node 26 would return only the first. aedes reads again while it handles a
   * packet, and a further chunk would enter its parser in the middle of that one.
   */
  override read(size?: number | null): Buffer | null {
    if (typeof size === "number") return super.read(size);
    const chunks: Buffer[] = [];
    // Reading them by their total size would raise the limit of the buffer to that size.
    for (let chunk = super.read(); chunk !== null; chunk = super.read()) chunks.push(chunk);
    return chunks.length > 1 ? Buffer.concat(chunks) : (chunks[0] ?? null);
  }

  override _read(): void {
    this.#isWanted = true;
    if (!this.#isPaused) this.#transport.resume();
  }

  override _write(chunk: Buffer | string, encoding: BufferEncoding, done: () => void): void {
    this.#send([{ chunk, encoding }], done);
  }

  override _writev(chunks: Chunk[], done: () => void): void {
    this.#send(chunks, done);
  }

  override _final(done: () => void): void {
    if (this.#transport.destroyed) done();
    else this.#transport.end(done);
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#transport.destroy();
    done(error);
  }

  #receive(bytes: Buffer): void {
    const packets = this.#packets.take(bytes);
    if (packets === "tooLong" || packets === "malformed") {
      this.#disconnect(packets === "tooLong" ? "a packet is too long" : "a packet is malformed");
      return;
    }
    if (packets === null) this.onPartialPacket();
    else this.#isWanted = this.push(packets);
    this.#charge(bytes.length);
    if (!this.#isWanted || this.#isPaused) this.#transport.pause();
  }

  #charge(bytes: number): void {
    if (this.account === null) return;
    this.account.chargeSent(bytes, this.#packets.count);
    if (this.account.mayBeRead || this.#isPaused) return;
    this.#isPaused = true;
    this.account.wait(this.#readOn);
  }

  readonly #readOn = (): void => {
    this.#isPaused = false;
    if (this.#isWanted) this.#transport.resume();
  };

  #send(chunks: readonly Chunk[], done: () => void): void {
    const transport = this.#transport;
    const isFirst = !this.#hasWrittenThisTurn;
    if (isFirst) setImmediate(this.#endTurn);
    this.#hasWrittenThisTurn = true;
    if (!this.#isCorked) transport.cork();
    this.#isCorked = true;
    for (const { chunk, encoding } of chunks) transport.write(chunk, encoding);
    if (isFirst) this.#uncork();
    if (transport.writableLength > brokerLimits.waitingBytesMax && !transport.destroyed) {
      this.#disconnect("it reads too slowly");
    }
    done();
  }

  readonly #endTurn = (): void => {
    this.#hasWrittenThisTurn = false;
    if (this.#isCorked) this.#uncork();
  };

  #uncork(): void {
    this.#isCorked = false;
    this.#transport.uncork();
  }
}
