/** Invariant checks. A board that finds a violation stops, in production too, instead of returning wrong results. */

/** Ends the message of a violation. A simulated board has no disk to keep. */
export const operatorAdvice = " This board stops here; keep its disk and its log.";

/** Thrown when an invariant does not hold. The board must stop and leave its disk unchanged. */
export class InvariantViolation extends Error {
  override readonly name = "InvariantViolation";

  /** The invariant's name, e.g. `committed entries are never overwritten`. */
  readonly invariant: string;
  /** The values that violate it. */
  readonly detail: string;

  constructor(invariant: string, detail: string) {
    super(`Impossible state: "${invariant}" does not hold (${detail}).${operatorAdvice}`);
    this.invariant = invariant;
    this.detail = detail;
  }
}

/**
 * Thrown when the disk has lost entries that this board had acknowledged. The board must not use this disk again under
 * its identity (§3.8).
 */
export class LostEntries extends InvariantViolation {
  constructor(detail: string) {
    super("acknowledged entries are never lost", detail);
    this.message += " The disk is empty or an older copy, so this member must join again under a new identity.";
  }
}

/** Throws an `InvariantViolation` unless `holds`. `detail` is called only in that case. */
export function assertInvariant(holds: boolean, invariant: string, detail: () => string): asserts holds {
  if (!holds) throw new InvariantViolation(invariant, detail());
}
