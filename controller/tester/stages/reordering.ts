/** Lets messages overtake each other, as if each type of message between two nodes had a connection that can stall. */

import { type Random, shuffled } from "../../../device/random.ts";
import type { Flight } from "../../../sim/nodes/nodes.ts";
import type { ClusterView } from "./cluster-view.ts";

/** A stalled connection. It resumes after `left` more messages between its nodes, or once `isOutdated`. */
type Backlog = { readonly pair: string; readonly flights: Flight[]; left: number; isOutdated(): boolean };

/** Lengths count messages rather than time, so that a stall spans a few steps of the protocol at any pace. */
const stalls = {
  usual: { percent: 30, lengths: [3, 4, 6] },
  rare: { percent: 80, lengths: [16] },
};

/** The stalled connections of one run. */
export class Reordering {
  readonly #random: Random;
  readonly #view: ClusterView;
  /** By sender, receiver and type. */
  readonly #backlogs = new Map<string, Backlog>();
  /** How many messages were sent, by type. */
  readonly #counts = new Map<string | undefined, number>();

  constructor(random: Random, view: ClusterView) {
    this.#random = random;
    this.#view = view;
  }

  /** The messages that still wait. */
  get held(): readonly Flight[] {
    return [...this.#backlogs.values()].flatMap(({ flights }) => flights);
  }

  /** Takes a new message, and returns those that travel now. */
  pass(flight: Flight): readonly Flight[] {
    const { dest, body } = flight.message;
    const pair = [flight.by, dest].sort().join();
    const connection = [flight.by, dest, body.type].join();
    this.#counts.set(body.type, (this.#counts.get(body.type) ?? 0) + 1);
    const own = this.#backlogs.get(connection) ?? this.#drawStall(flight, pair);
    const due: Flight[] = [];
    (own?.flights ?? due).push(flight);
    if (own !== null) this.#backlogs.set(connection, own);
    for (const [each, backlog] of this.#backlogs) {
      if (backlog.pair === pair) backlog.left -= 1;
      if (backlog.left > 0 && !backlog.isOutdated()) continue;
      due.push(...shuffled(backlog.flights, this.#random));
      this.#backlogs.delete(each);
    }
    return due;
  }

  /** A message of a rare type, such as a vote or a snapshot, mostly waits until its receiver has just moved past it. */
  #drawStall({ by, message: { dest, body } }: Flight, pair: string): Backlog | null {
    const isRare = 2 * (this.#counts.get(body.type) ?? 0) < Math.max(...this.#counts.values());
    const { percent, lengths } = isRare ? stalls.rare : stalls.usual;
    if (!this.#random.chance(percent, 100)) return null;
    const { term, commitIndex } = this.#view.of(by);
    const isOutdated = () => {
      const receiver = this.#view.of(dest);
      return isRare && (receiver.term > term || receiver.commitIndex > commitIndex);
    };
    return { pair, flights: [], left: this.#random.pick(lengths), isOutdated };
  }
}
