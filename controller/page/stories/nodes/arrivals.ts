/** What a node has received, read from the log of its run. */

import type { Body } from "../../../../device/node/index.ts";
import type { Flight, NodeWorld } from "../../../../sim/nodes/nodes.ts";
import type { Tally } from "../../cluster-view/model.ts";

/** The messages that have reached a node, in the order in which they were sent. */
export function arrivalsAt(id: string, world: NodeWorld, matches: (body: Body) => boolean): readonly Flight[] {
  return messagesOf(world, matches).filter(({ message, arrivedUs }) => message.dest === id && arrivedUs !== null);
}

/** The messages that were sent, whether or not they have arrived. */
export function messagesOf(world: NodeWorld, matches: (body: Body) => boolean): readonly Flight[] {
  return world.log.filter((event) => event.kind === "message").filter(({ message }) => matches(message.body));
}

/** Counts each sender of these messages once. */
export function tallyOf(messages: readonly Flight[], size: Pick<Tally, "of" | "needed">): Tally {
  const names = [...new Set(messages.map(({ by }) => by))];
  return { ...size, count: names.length, names };
}
