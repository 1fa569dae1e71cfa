/**
 * Shows a packet among a run's events, as the messages that it carries. TCP may send it many times, but the events show only
 * the first attempt, and after a loss the next one that gets on its way.
 */

import type { Body, Message } from "../../../../device/node/message.ts";
import type { Flight, Loss, NodeWorld } from "../../../../sim/nodes/nodes.ts";

/** Where traces record. */
export type TraceLog = {
  readonly world: Pick<NodeWorld, "depart" | "noteArrival">;
  /** Called once for each message. A retransmission is not the program's doing. */
  onSent(message: Message): void;
};

/** What a packet carries from one node to another. */
export type TracedContent = {
  readonly src: string;
  readonly dest: string;
  readonly bodies: readonly Body[];
  /** See `Flight.checksum`. */
  readonly checksum: string;
  /** Set if the packet is of interest only when it is lost. */
  readonly isRoutine?: true;
};

/** The record of one packet. */
export class PacketTrace {
  readonly #log: TraceLog;
  readonly #content: TracedContent;
  /** Those of the latest attempt that is shown; `null` before the first. */
  #flights: readonly Flight[] | null = null;
  /** Whether that attempt has failed, and no copy of it has arrived. */
  #isLost = false;
  #hasArrived = false;

  constructor(log: TraceLog, content: TracedContent) {
    this.#log = log;
    this.#content = content;
  }

  depart(): void {
    if (this.#content.isRoutine !== true && (this.#flights === null || this.#isLost)) this.#record();
  }

  /** An attempt is lost as it leaves. An earlier one may still be on its way. */
  loseAtOnce(loss: Loss): void {
    if (this.#flights === null) this.lose(loss);
  }

  lose(loss: Loss): void {
    if (this.#hasArrived || this.#isLost) return;
    for (const flight of this.#flights ?? this.#record()) flight.lost = loss;
    this.#isLost = true;
  }

  arrive(): void {
    if (this.#hasArrived) return;
    this.#hasArrived = true;
    if (this.#content.isRoutine === true) return;
    this.#isLost = false;
    for (const flight of this.#flights ?? []) {
      flight.lost = null;
      this.#log.world.noteArrival(flight);
    }
  }

  #record(): readonly Flight[] {
    const { src, dest, bodies, checksum } = this.#content;
    const isRepeated = this.#flights !== null;
    this.#isLost = false;
    this.#flights = bodies.map((body) => {
      const message = { src, dest, body };
      if (!isRepeated) this.#log.onSent(message);
      return Object.assign(this.#log.world.depart(message, src), { checksum }, isRepeated && { isRetransmitted: true });
    });
    return this.#flights;
  }
}
