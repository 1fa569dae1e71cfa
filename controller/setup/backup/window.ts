/**
 * How many bytes of a backup may be in flight. Heartbeats wait behind them on a slow link or board, so the limit follows
 * the queueing delay, as in TCP Vegas: the part of a round trip that exceeds the shortest one.
 */

const queueMsMax = 40;
const bytesMin = 4 * 1_024;
const bytesMax = 512 * 1_024;
const growthMax = 4;

/** A full window has this many requests. The best of as many replies counts, so that one late reply does not shrink it. */
export const piecesPerWindow = 8;

/** The window of one transfer. */
export class TransferWindow {
  #shortestMs = Infinity;
  /** The size that each of the latest replies allows. */
  #allowed: readonly number[] = [];

  get bytes(): number {
    return Math.min(Math.max(bytesMin, ...this.#allowed), bytesMax);
  }

  /** Records a reply. `inFlightBytes` were outstanding once its request was sent. */
  record(inFlightBytes: number, roundTripMs: number): void {
    this.#shortestMs = Math.min(this.#shortestMs, roundTripMs);
    const factor = Math.min((this.#shortestMs + queueMsMax) / roundTripMs, growthMax);
    this.#allowed = [...this.#allowed, Math.floor(factor * inFlightBytes)].slice(-piecesPerWindow);
  }
}
