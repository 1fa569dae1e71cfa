/** Holds back messages until the save that they depend on is durable. */

import type { Effects } from "../raft/index.ts";
import { boardOf } from "../transport/message-codec.ts";
import type { ReplicaSettings } from "./settings.ts";

type Held = { readonly saveId: number; readonly messages: Effects["held"] };

/** The waiting messages of one boot, in the order of their saves. */
export class HeldMessages {
  readonly #held: Held[] = [];

  /** The number of batches of messages that wait. */
  get size(): number {
    return this.#held.length;
  }

  /** Keeps messages until the save with this id is durable. */
  hold(saveId: number, messages: Effects["held"]): void {
    this.#held.push({ saveId, messages });
  }

  /** Sends the messages that waited for this save. */
  release(saveId: number, wire: ReplicaSettings["wire"]): void {
    for (let next = this.#held[0]; next !== undefined && next.saveId <= saveId; next = this.#held[0]) {
      this.#held.shift();
      for (const message of next.messages) wire.send(boardOf(message.to), message);
    }
  }
}
