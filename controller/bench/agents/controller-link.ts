/** An agent's end of its channel to the controller, and the controller's time that it learns from that. */

import { BoundedClock } from "./bounded-clock.ts";
import { Channel } from "./channel.ts";
import { type AgentPayload, type ControllerPayload, parsePayload } from "./payloads.ts";

const ownUs = (): number => Math.floor(performance.now() * 1_000);

/** Its owner calls `channel.tick` regularly. */
export class ControllerLink {
  readonly clock: BoundedClock = new BoundedClock(ownUs);
  readonly channel: Channel;
  readonly #run: string;
  #contactMs = performance.now();

  /** @param send May lose payloads. */
  constructor(run: string, send: (payload: string) => void, onLine: (line: string) => void) {
    this.#run = run;
    this.channel = new Channel((segment) => {
      const payload: AgentPayload = { run, atUs: this.clock.stamp(), ownUs: ownUs(), ...segment };
      send(JSON.stringify(payload));
    }, onLine);
  }

  /** How long the controller has been out of reach. */
  get silenceMs(): number {
    return performance.now() - this.#contactMs;
  }

  receive(text: string): void {
    const payload = parsePayload<ControllerPayload>(text, this.#run);
    if (payload === null) return;
    this.#contactMs = performance.now();
    this.clock.witness(payload.atUs);
    if (payload.echo !== null) this.clock.echoed(payload.echo);
    this.channel.receive(payload);
  }
}
