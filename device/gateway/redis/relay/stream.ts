/** One end of a relayed connection: the bytes that wait in each direction. */

import type { Peer } from "../../gateway.ts";

/** The bytes of a connection that may be on their way, or wait at the other end for a slow reader. */
export const windowBytes: number = 256 * 1_024;

/** A connection, as the standby or the leader sees it. */
export class Stream {
  /** Its id at the standby's port, and in messages. */
  readonly id: number;
  /** Its id on this board. */
  readonly connection: number;
  readonly peer: Peer;
  /** Received from the other board, and not passed on yet. */
  readonly incoming: Uint8Array[] = [];
  /** The number of bytes that wait to be sent to the other board. */
  outgoingBytes = 0;
  /** How many more bytes the other board accepts. */
  credit = windowBytes;
  /** The bytes that were passed on since this end last gave credit. */
  owedBytes = 0;
  /** The client has shut down its sending side, and the link must still send that behind the outgoing bytes. */
  isEnding = false;
  /** Nothing more is added to the outgoing bytes. The other end is closed behind them. */
  isClosedHere = false;
  /** Nothing more is added to `incoming`. This end is closed behind it. */
  isClosedThere = false;
  readonly #outgoing: Uint8Array[] = [];

  constructor(id: number, connection: number, peer: Peer) {
    this.id = id;
    this.connection = connection;
    this.peer = peer;
  }

  add(bytes: Uint8Array): void {
    if (this.isClosedHere || this.isClosedThere) return;
    this.#outgoing.push(bytes);
    this.outgoingBytes += bytes.length;
  }

  /** Removes the first `length` outgoing bytes, and appends them to `parts`. */
  take(length: number, parts: Uint8Array[] = []): readonly Uint8Array[] {
    let left = length;
    let whole = 0;
    for (const bytes of this.#outgoing) {
      if (bytes.length > left) {
        if (left > 0) parts.push(bytes.subarray(0, left));
        this.#outgoing[whole] = bytes.subarray(left);
        break;
      }
      parts.push(bytes);
      left -= bytes.length;
      whole += 1;
    }
    this.#outgoing.splice(0, whole);
    this.outgoingBytes -= length;
    return parts;
  }
}
