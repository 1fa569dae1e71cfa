/** The messages shown to a node's users, and the learner's lines that delivered them. */

import type { Json } from "../../../device/json.ts";
import type { Body } from "../../../device/node/index.ts";
import type { Learner } from "../script/learner.ts";

/** The messages that a node has delivered. */
export class Delivery {
  readonly #messages: Json[] = [];
  readonly #places: (string | null)[] = [];
  readonly #learner: Learner;
  readonly #isShown: boolean;

  /** @param isShown Whether to record the learner's line for each delivery. */
  constructor(learner: Learner, isShown: boolean) {
    this.#learner = learner;
    this.#isShown = isShown;
  }

  /** For the learner's code: shows a message to the people at this node. */
  readonly deliver = (message: Json): void => {
    this.#messages.push(message);
    if (this.#isShown) this.#places.push(this.#learner.lineOf());
  };

  /** The answer to `read`. */
  readonly read = (): Body => ({ messages: this.#messages, ...(this.#isShown && { places: this.#places }) });
}

/** The learner's line that delivered the latest message. */
export function placeOfDelivery({ now }: { readonly now: Body }): string | null {
  return now["places"]?.at(-1) ?? null;
}
