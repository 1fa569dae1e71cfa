/** The traffic of a gateway, for monitoring tools. */

/** The time from the arrival of a request to its response, in milliseconds. All are 0 before the first response. */
export type Latency = { readonly min: number; readonly average: number; readonly max: number };

/** The figures since the gateway started, or since the last `reset`. */
export class Statistics {
  /** The number of frames. */
  received = 0;
  sent = 0;
  #responses = 0;
  #sumUs = 0;
  #minUs = 0;
  #maxUs = 0;

  /** The extremes are whole numbers, since tools parse them as such. */
  get latency(): Latency {
    const averageUs = this.#responses === 0 ? 0 : this.#sumUs / this.#responses;
    return {
      min: Math.floor(this.#minUs / 1_000),
      average: Math.round(averageUs) / 1_000,
      max: Math.ceil(this.#maxUs / 1_000),
    };
  }

  addResponse(latencyUs: number): void {
    this.#minUs = this.#responses === 0 ? latencyUs : Math.min(this.#minUs, latencyUs);
    this.#maxUs = Math.max(this.#maxUs, latencyUs);
    this.#sumUs += latencyUs;
    this.#responses += 1;
  }

  reset(): void {
    this.received = 0;
    this.sent = 0;
    this.#responses = 0;
    this.#sumUs = 0;
    this.#minUs = 0;
    this.#maxUs = 0;
  }
}
