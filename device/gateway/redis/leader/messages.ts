/** Holds a published message as long as a reply that shows its publisher's earlier changes: subscribers act on it too. */

import type { Message } from "../backend.ts";
import type { CacheCaller } from "./caller.ts";
import type { Context } from "./context.ts";
import type { Copy } from "./copy.ts";

/** `batch` and `changes` are those of the caller when it published. */
type Held = {
  readonly caller: CacheCaller;
  readonly message: Message;
  readonly batch: number;
  readonly changes: number;
};

/** Open connections cannot hold more. Above this, the messages of closed ones are dropped. */
const heldBytesMax = 64 * 1_024 * 1_024;

/** The messages of one leader that are not delivered yet. They are dropped with it. */
export class HeldMessages {
  readonly #context: Context;
  readonly #copy: Copy;
  /** The oldest first. A caller's numbers only grow, so its messages keep their order. */
  readonly #held: Held[] = [];
  #heldBytes = 0;

  constructor(context: Context, copy: Copy) {
    this.#context = context;
    this.#copy = copy;
  }

  /** Delivers a message, or holds it. */
  pass(caller: CacheCaller, message: Message): void {
    this.#pass({ caller, message, batch: caller.batch, changes: caller.changes });
    if (this.#heldBytes <= heldBytesMax) return;
    for (const held of this.#takeAll()) if (!held.caller.isClosed) this.#pass(held);
  }

  /** Call after each batch that the machine has got. */
  logged(): void {
    for (const held of this.#takeAll()) this.#pass(held);
  }

  #takeAll(): readonly Held[] {
    this.#heldBytes = 0;
    return this.#held.splice(0);
  }

  #pass(held: Held): void {
    if (this.#mustWait(held)) {
      this.#held.push(held);
      this.#heldBytes += held.message.bytes;
    } else {
      held.message.deliver();
    }
  }

  #mustWait({ batch, changes }: Held): boolean {
    const { rules, settings } = this.#context;
    const { logged, loggedChanges } = this.#copy;
    if (!rules.holdsMessages()) return false;
    return rules.waitsForLog(settings.mode)
      ? batch > logged
      : !rules.isWithinLag(changes, loggedChanges, settings.lagMax);
  }
}
