/**
 * Draws a model file's requests in batches. The time limit for user code starts a thread, and one for each request would cost
 * as much as the server's work. Only a generator that reads neither `client` nor `calls` can run before its time.
 */

import type { Body } from "../../../../device/node/message.ts";

/** The second argument of `generate`. */
export type DrawContext = { readonly index: number; readonly client: number; readonly calls: readonly unknown[] };

/** A slow generator must not reach the time limit because of its batch. */
const batch = { requests: 64, durationMsMax: 50 } as const;

/** The next requests of one run. */
export class DrawAhead {
  readonly #draw: (context: DrawContext) => Body;
  readonly #withTimeLimit: (work: () => void) => void;
  /** By index. Replaced by each batch. */
  #requests = new Map<number, Body>();
  /** Cleared for good when the generator needs more than an index, or throws. */
  #isPossible = true;

  constructor(draw: (context: DrawContext) => Body, withTimeLimit: (work: () => void) => void) {
    this.#draw = draw;
    this.#withTimeLimit = withTimeLimit;
  }

  /** `undefined` if the caller must draw this request itself. */
  requestAt(index: number): Body | undefined {
    if (this.#isPossible && !this.#requests.has(index)) this.#withTimeLimit(() => this.#drawFrom(index));
    return this.#requests.get(index);
  }

  #drawFrom(first: number): void {
    const endMs = performance.now() + batch.durationMsMax;
    this.#requests = new Map();
    try {
      for (let index = first; index < first + batch.requests && performance.now() < endMs; index += 1) {
        const request = this.#draw(this.#contextAt(index));
        // The generator may have caught the refusal.
        if (!this.#isPossible) return;
        this.#requests.set(index, request);
      }
    } catch {
      // If the run gets this far, the caller's own draw reports the error.
      this.#isPossible = false;
    }
  }

  #contextAt(index: number): DrawContext {
    const refuse = (): never => {
      this.#isPossible = false;
      throw new Error("This request is drawn before its time.");
    };
    return {
      index,
      get client() {
        return refuse();
      },
      get calls() {
        return refuse();
      },
    };
  }
}
