/** A client of the cluster whose calls end with callbacks. */

import { type Call, type CallOutcome, type Client, createClient } from "../../client/client.ts";
import type { Request } from "../../transport/protocol.ts";
import type { GatewayHost } from "../gateway.ts";

/** Receives the outcome of a call, within `deliver`. `isUnsent` is that of `FinishedCall`. */
export type CallDone = (outcome: CallOutcome, nowUs: number, isUnsent: boolean) => void;

/** The numbers of requests that each lane has for itself. */
export const laneRequests = 1_099_511_627_776;

/** One lane of a gateway's calls. Each has its own queue, so that the calls of one do not delay those of another. */
export class Calls {
  readonly client: Client;
  readonly #done = new Map<number, CallDone>();
  #requests: Request[] = [];

  constructor({ name, random }: GatewayHost, lane: number) {
    this.client = createClient({
      name,
      random: random.fork(`calls ${lane}`),
      firstRequest: 1 + lane * laneRequests,
      options: { outstandingMax: 16 },
    });
  }

  submit(call: Call, done: CallDone, nowUs: number): void {
    this.#done.set(this.client.submit(call, nowUs), done);
  }

  /** Handles timeouts, and calls back for all calls that have ended. */
  deliver(nowUs: number): void {
    if (nowUs >= this.nextWakeUs()) this.client.tick(nowUs);
    for (let hasFinished = true; hasFinished;) {
      const { requests, finished } = this.client.drain();
      this.#requests.push(...requests);
      hasFinished = finished.length > 0;
      for (const { handle, outcome, isUnsent = false } of finished) {
        const done = this.#done.get(handle);
        this.#done.delete(handle);
        done?.(outcome, nowUs, isUnsent);
      }
    }
  }

  /** Returns the requests of all calls up to now. */
  drain(nowUs: number): readonly Request[] {
    this.deliver(nowUs);
    const requests = this.#requests;
    this.#requests = [];
    return requests;
  }

  nextWakeUs(): number {
    return this.client.nextDeadlineUs() ?? Number.POSITIVE_INFINITY;
  }
}
