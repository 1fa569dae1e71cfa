/** The period that the timeline shows: `spanUs` long, up to `nowUs`. */
export type Period = { readonly nowUs: number; readonly spanUs: number };

/**
 * Interpolates between two periods for an animation, zooming around the moment that stays fixed on screen.
 *
 * @param part 0 for the first period, 1 for the second
 */
export function periodBetween(from: Period, to: Period, part: number): Period {
  const eased = part * part * (3 - 2 * part);
  const growth = to.spanUs / from.spanUs;
  const spanUs = from.spanUs * growth ** eased;
  // How far the right edge has moved, from 0 to 1.
  const share = Math.abs(growth - 1) < 0.001 ? eased : (spanUs / from.spanUs - 1) / (growth - 1);
  return { nowUs: from.nowUs + (to.nowUs - from.nowUs) * share, spanUs };
}

/** The shortest period around an event. */
const closeUpUs = 4_000;
/** The margins around a shown period, as fractions of the timeline. The left one leaves room for a note. */
const margins = { before: 0.28, after: 0.18 } as const;
/** Events that fill less than this fraction of the timeline are too small to see. */
const filledMin = 0.2;

/** A period that shows `fromUs` to `toUs`. Returns the current period if it already shows them well. */
export function periodAround(fromUs: number, toUs: number, present: Period): Period {
  const isVisible = fromUs >= present.nowUs - present.spanUs && toUs <= present.nowUs;
  if (isVisible && toUs - fromUs >= filledMin * present.spanUs) return present;
  const spanUs = Math.max(closeUpUs, (toUs - fromUs) / (1 - margins.before - margins.after));
  return { nowUs: toUs + margins.after * spanUs, spanUs };
}
