/** The bytes of one connection that are not handled yet. */

import { Queue } from "../../../client/queue.ts";
import { type Malformed, type Request, RequestParser } from "../resp/index.ts";
import { overheadBytes } from "./limits.ts";

/** Passes one received chunk at a time to the parser, so that each step is short however many bytes wait. */
export class Requests {
  readonly #parser = new RequestParser();
  readonly #chunks = new Queue<Uint8Array>();
  #chunkBytes = 0;

  /** Zero exactly if `next` has nothing to read. */
  get unreadBytes(): number {
    return this.#chunkBytes + this.#parser.unreadBytes;
  }

  /** With the unfinished request. */
  get storedBytes(): number {
    return this.unreadBytes + this.#parser.unfinishedBytes;
  }

  add(bytes: Uint8Array): void {
    if (this.unreadBytes === 0) {
      this.#parser.add(bytes);
    } else {
      this.#chunks.add(bytes);
      this.#chunkBytes += overheadBytes + bytes.length;
    }
  }

  /** Returns the next request, or `null` if the current chunk does not complete it. */
  next(): Request | Malformed | null {
    const chunk = this.#chunks.first;
    if (chunk !== undefined && this.#parser.unreadBytes === 0) {
      this.#chunks.removeFirst();
      this.#chunkBytes -= overheadBytes + chunk.length;
      this.#parser.add(chunk);
    }
    return this.#parser.next();
  }
}
