/** Ranges of offsets in a log. */

/** The offsets from `fromOffset` up to, but without, `endOffset`. */
export type OffsetRange = { readonly fromOffset: number; readonly endOffset: number };

/** Offsets whose records were written in one leader epoch. */
export type EpochRange = OffsetRange & { readonly epoch: number };

/** Whether `range` cannot be in one log with `others`, since epochs never fall within a log. */
export function contradicts(range: EpochRange, others: readonly EpochRange[]): boolean {
  const falls = (early: EpochRange, late: EpochRange) => early.epoch < late.epoch && early.endOffset > late.fromOffset;
  return others.some((other) => falls(range, other) || falls(other, range));
}

/** The parts of `ranges` between two offsets. */
export function clip<Range extends OffsetRange>(ranges: readonly Range[], from: number, end: number): readonly Range[] {
  return ranges
    .map((each) => ({ ...each, fromOffset: Math.max(each.fromOffset, from), endOffset: Math.min(each.endOffset, end) }))
    .filter(({ fromOffset, endOffset }) => fromOffset < endOffset);
}
