/** How a check of the hostile scheduler fails. */

/** Ends a schedule at its first violation. */
export class Broken extends Error {
  readonly invariant: string;

  constructor(invariant: string, detail: string) {
    super(detail);
    this.invariant = invariant;
  }
}

/** Reports that `invariant` does not hold. */
export function report(invariant: string, detail: string): never {
  throw new Broken(invariant, detail);
}
