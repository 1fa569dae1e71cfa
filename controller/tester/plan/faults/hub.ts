/** Guesses which node leads if none reports it. The guess only aims faults, and never decides a verdict. */

import type { NodeEvent } from "../../../../sim/nodes/nodes.ts";

/** A leader may change, so only the latest events count. */
const eventsMax = 300;
/** A primary with two replicas has twice the messages of either. */
const leadMin = 1.4;

/** The node that takes part in clearly more messages than any other, as a primary does; `null` if there is none. */
export function findHub(events: readonly NodeEvent[], nodes: readonly string[]): string | null {
  const routes = events
    .slice(-eventsMax)
    .flatMap((event) => (event.kind === "message" && event.lost === null ? [[event.by, event.message.dest]] : []))
    .filter((ends) => ends.every((end) => nodes.includes(end)));
  const [first, second] = nodes
    .map((node) => ({ node, messages: routes.filter((ends) => ends.includes(node)).length }))
    .sort((one, other) => other.messages - one.messages);
  return first !== undefined && second !== undefined && first.messages > leadMin * second.messages ? first.node : null;
}
