/** The results of the simulator's checks. */

/** An invariant that does not hold, with the evidence. */
export type BrokenInvariant = {
  readonly invariant: string;
  /** For a reader who knows no internal numbers. "It" is the board. */
  readonly detail: string;
  /** The indexes in Raft's log that `detail` names. */
  readonly entries?: readonly number[];
};

/** An invariant that a board violated, and the time. */
export type Violation = BrokenInvariant & { readonly board: string; readonly atUs: number };

/** A liveness requirement that was not met. */
export type LivenessFailure = { readonly demand: string; readonly withinUs: number; readonly detail: string };

/** A time for a detail, such as `10.5 ms`. */
export function inMs(us: number): string {
  return `${Number((us / 1_000).toPrecision(3))} ms`;
}
