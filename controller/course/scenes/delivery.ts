/** The messages shown to a node's users, and the learner's line that delivered the latest. */

import type { Json } from "../../../device/json.ts";
import type { Body } from "../../../device/node/index.ts";
import type { Learner } from "../script/learner.ts";

/** `deliver` is for the learner's code, and `read` answers a client. @param isShown Whether to record the line. */
export function createDelivery(learner: Learner, isShown: boolean) {
  const messages: Json[] = [];
  let place: string | null = null;
  return {
    deliver(message: Json): void {
      messages.push(message);
      if (isShown) place = learner.lineOf();
    },
    read: (): Body => ({ messages, ...(isShown && { place }) }),
  };
}
