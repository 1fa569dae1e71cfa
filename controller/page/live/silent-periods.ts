/** The periods in which nothing was received from a board, whose state is then unknown. */

import { appendTo } from "../../../device/lists.ts";
import { type FilmSpan, silentAfterUs } from "../film/film.ts";

type Period = { readonly fromUs: number; readonly toUs: number | null };

export class SilentPeriods {
  readonly #seenUs = new Map<string, number>();
  readonly #periods = new Map<string, Period[]>();

  /** Something was received from this board. */
  saw(board: string, atUs: number): void {
    const period = this.#silenceOf(board, atUs);
    if (period !== null) appendTo(this.#periods, board, { ...period, toUs: atUs });
    this.#seenUs.set(board, atUs);
  }

  /** Marks a board's silent periods as `unobserved`, since its state during them is only assumed. */
  apply(board: string, spans: readonly FilmSpan[], nowUs: number): readonly FilmSpan[] {
    const present = this.#silenceOf(board, nowUs);
    const periods = [...(this.#periods.get(board) ?? []), ...(present === null ? [] : [present])];
    return periods.reduce(withPeriod, spans);
  }

  /** Forgets the periods that ended before `atUs`. */
  forgetBefore(atUs: number): void {
    for (const [board, periods] of this.#periods) {
      this.#periods.set(
        board,
        periods.filter(({ toUs }) => toUs === null || toUs >= atUs),
      );
    }
  }

  #silenceOf(board: string, atUs: number): Period | null {
    const fromUs = this.#seenUs.get(board);
    return fromUs === undefined || atUs - fromUs < silentAfterUs ? null : { fromUs, toUs: null };
  }
}

function withPeriod(spans: readonly FilmSpan[], { fromUs, toUs }: Period): readonly FilmSpan[] {
  const endUs = toUs ?? Number.POSITIVE_INFINITY;
  const before = spans
    .filter((span) => span.fromUs < fromUs)
    .map((span) => ({ ...span, toUs: Math.min(span.toUs ?? fromUs, fromUs) }));
  const after = spans
    .filter((span) => (span.toUs ?? Number.POSITIVE_INFINITY) > endUs)
    .map((span) => ({ ...span, fromUs: Math.max(span.fromUs, endUs) }));
  const { term = 0, isCutOff = false } = before.at(-1) ?? {};
  return [...before, { fromUs, toUs, state: "unobserved", term, isCutOff }, ...after];
}
