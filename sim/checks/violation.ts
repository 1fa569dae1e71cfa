/** The results of the simulator's checks. */

/** An invariant that does not hold, with the evidence. */
export type BrokenInvariant = { readonly invariant: string; readonly detail: string };

/** An invariant that a board violated, and the time. */
export type Violation = BrokenInvariant & { readonly board: string; readonly atUs: number };

/** A liveness requirement that was not met. */
export type LivenessFailure = { readonly demand: string; readonly withinUs: number; readonly detail: string };
