/**
 * How many bytes of a backup may be in flight. Heartbeats wait behind them on a slow link or board, so the limit follows
 * the queueing delay, as in TCP Vegas: the part of a round trip that exceeds the shortest one.
 */

const queueMsMax = 40;
const bytesMin = 4 * 1_024;
const bytesMax = 512 * 1_024;
const growthMax = 4;
/** The best reply within this time counts, since jitter and other load delay replies whatever the window is. */
const memoryMs = 2_000;

/** A full window has this many requests. */
export const piecesPerWindow = 8;

/** The window of one transfer. */
export class TransferWindow {
  #shortestMs = Infinity;
  /** The sizes that recent replies allow, the largest and oldest first. */
  #allowed: readonly { readonly bytes: number; readonly atMs: number }[] = [];

  get bytes(): number {
    return Math.min(Math.max(bytesMin, this.#allowed[0]?.bytes ?? 0), bytesMax);
  }

  /** Records a reply. `inFlightBytes` were outstanding once its request was sent. */
  record(inFlightBytes: number, sentMs: number, nowMs: number): void {
    const roundTripMs = nowMs - sentMs;
    this.#shortestMs = Math.min(this.#shortestMs, roundTripMs);
    const factor = Math.min((this.#shortestMs + queueMsMax) / roundTripMs, growthMax);
    const bytes = Math.floor(factor * inFlightBytes);
    const larger = this.#allowed.filter((each) => each.bytes > bytes && nowMs - each.atMs < memoryMs);
    this.#allowed = [...larger, { bytes, atMs: nowMs }];
  }
}
