/**
 * Converts times of boards' clocks to the controller's time line, each with its uncertainty.
 *
 * The controller samples each board's clock repeatedly. Each sample proves that the board's clock showed its value between
 * the request and the answer. As the drift between clocks is bounded, a sample also limits all other times, less tightly the
 * farther away they are. The intersection of these limits is an interval; its middle is the result and half its length the
 * uncertainty. Between two samples, this holds for any actual clock rate. A linear fit through all samples would claim less
 * uncertainty, but would be wrong whenever time synchronization changes a clock's rate.
 */

import type { BoardTime } from "../../../device/transport/envelope.ts";
import type { BoardMoment, PlacedMoment } from "../../base/bench.ts";

/** The connection to the boards, and the controller's clock. */
export type BoardClocksSettings = {
  /** Requests a board's time; `null` if there is no timely answer. Never rejects. */
  readonly ask: (board: string) => Promise<BoardTime | null>;
  /** The controller's time line in microseconds; never decreases. */
  readonly nowUs: () => number;
};

/** The largest drift against the controller's clock: Linux slews a clock by at most 500 ppm, and a crystal is off by less than 100. */
const driftMax = 600 / 1_000_000;
/** The number of requests per sample. The fastest answer is the most precise. */
const exchanges = 3;
/** Above this number, the slower one of each two neighbouring answers is dropped. */
const answersMax = 4_096;

/** One measurement: the board's clock showed `boardUs` at some moment between `fromUs` and `toUs`. */
type Answer = { readonly boardUs: number; readonly fromUs: number; readonly toUs: number };

/** Consecutive answers of a clock that ran without interruption. */
type Segment = Answer[];

/** Clock samples of all boards. */
export class BoardClocks {
  readonly #ask: BoardClocksSettings["ask"];
  readonly #nowUs: () => number;
  /** By board and boot. A clock that stopped or jumped, for instance on a suspended machine, has several segments. */
  readonly #segments = new Map<string, Segment[]>();

  constructor({ ask, nowUs }: BoardClocksSettings) {
    this.#ask = ask;
    this.#nowUs = nowUs;
  }

  /** Samples a board's clock, unless the board does not answer. */
  async sample(board: string): Promise<void> {
    for (let exchange = 0; exchange < exchanges; exchange += 1) {
      const fromUs = this.#nowUs();
      const time = await this.#ask(board);
      if (time === null) return;
      this.#take(board, time.boot, { boardUs: time.monotonicUs, fromUs, toUs: this.#nowUs() });
    }
  }

  /** Whether there is a sample of this boot. */
  knows(board: string, boot: number): boolean {
    return this.#segments.has(keyOf(board, boot));
  }

  /** Converts a moment of a board's clock; `null` if there is no sample of that boot. */
  place(board: string, { boot, monotonicUs }: BoardMoment): PlacedMoment | null {
    const segments = this.#segments.get(keyOf(board, boot)) ?? [];
    // Between two segments, either may apply.
    const after = segments.findIndex((segment) => (segment[0]?.boardUs ?? 0) > monotonicUs);
    const near = after === -1 ? segments.slice(-1) : segments.slice(Math.max(0, after - 1), after + 1);
    const isWithin = near[0] !== undefined && (near[0].at(-1)?.boardUs ?? 0) >= monotonicUs;
    const intervals = (isWithin ? near.slice(0, 1) : near).map((segment) => this.#interval(segment, monotonicUs));
    if (intervals.length === 0) return null;
    const fromUs = Math.min(...intervals.map((interval) => interval.fromUs));
    const toUs = Math.max(...intervals.map((interval) => interval.toUs));
    const atUs = Math.round((fromUs + toUs) / 2);
    return { atUs, uncertaintyUs: Math.ceil(Math.max(toUs - atUs, atUs - fromUs)) };
  }

  #take(board: string, boot: number, answer: Answer): void {
    const key = keyOf(board, boot);
    const segments = this.#segments.get(key) ?? [];
    this.#segments.set(key, segments);
    const segment = segments.at(-1);
    const last = segment?.at(-1);
    // A later request was answered first, so this answer adds nothing.
    if (last !== undefined && answer.boardUs < last.boardUs && answer.fromUs < last.toUs) return;
    if (segment === undefined || !this.#fits(segment, answer)) {
      segments.push([answer]);
      return;
    }
    segment.push(answer);
    if (segment.length > answersMax) segments[segments.length - 1] = thinned(segment);
  }

  /** Whether an uninterrupted clock can have given this answer. */
  #fits(segment: Segment, { boardUs, fromUs, toUs }: Answer): boolean {
    const last = segment.at(-1);
    if (last === undefined || boardUs < last.boardUs) return false;
    const expected = this.#interval(segment, boardUs);
    return expected.fromUs <= toUs && fromUs <= expected.toUs;
  }

  /** The interval that is consistent with all answers. */
  #interval(segment: Segment, boardUs: number): { readonly fromUs: number; readonly toUs: number } {
    let fromUs = Number.NEGATIVE_INFINITY;
    let toUs = Number.POSITIVE_INFINITY;
    for (const answer of segment) {
      const passedUs = boardUs - answer.boardUs;
      // The largest possible drift in the time between, also for a clock that runs fast.
      const apartUs = (Math.abs(passedUs) * driftMax) / (1 - driftMax);
      fromUs = Math.max(fromUs, answer.fromUs + passedUs - apartUs);
      toUs = Math.min(toUs, answer.toUs + passedUs + apartUs);
    }
    return { fromUs, toUs };
  }
}

/** Keeps the more precise one of each two neighbours. */
function thinned(segment: Segment): Segment {
  const lengthOf = ({ fromUs, toUs }: Answer): number => toUs - fromUs;
  return segment.filter((answer, at) => {
    const other = segment[at % 2 === 0 ? at + 1 : at - 1];
    if (other === undefined) return true;
    return at % 2 === 0 ? lengthOf(answer) <= lengthOf(other) : lengthOf(answer) < lengthOf(other);
  });
}

function keyOf(board: string, boot: number): string {
  return `${board} ${boot}`;
}
