/**
 * The true order of events, which no clock of a node can see: Lamport's "happened before".
 *
 * An event is a turn of a node. It leads to the node's next turn, and to the turns that its messages start.
 */

import type { Message } from "../../device/node/index.ts";
import type { StartNode } from "./node-host.ts";

/** One turn of a node. */
export type CausalEvent = {
  readonly node: string;
  /** The message that started the turn; `null` for the node's start and its timers. */
  readonly message: Message | null;
  /** All events that lead to this one. */
  readonly past: ReadonlySet<CausalEvent>;
};

/** Watches a run. */
export class Causality {
  readonly events: CausalEvent[] = [];
  readonly #latest = new Map<string, CausalEvent>();
  readonly #origins = new Map<Message, CausalEvent>();

  /** Returns the same setting of a world, with this observer. */
  watch(start: StartNode): StartNode {
    return (settings) => {
      const host = start(settings);
      return {
        turn: (input, done) => {
          const event = this.#begin(settings.id, input.message);
          host.turn(input, (outcome) => {
            if ("messages" in outcome) for (const message of outcome.messages) this.#origins.set(message, event);
            done(outcome);
          });
        },
        kill: () => host.kill(),
      };
    };
  }

  #begin(node: string, message: Message | null): CausalEvent {
    const origin = message === null ? undefined : this.#origins.get(message);
    const causes = [this.#latest.get(node), origin].filter((event) => event !== undefined);
    const event = { node, message, past: new Set(causes.flatMap((cause) => [cause, ...cause.past])) };
    this.events.push(event);
    this.#latest.set(node, event);
    return event;
  }
}
