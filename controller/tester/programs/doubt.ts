/** Trouble of the bench, or a limit of Adrift, that can make a correct program look wrong. `verdict/doubts.ts` applies it. */

export type Doubt = {
  /** Whole sentences: what has happened, and what to do. */
  readonly reason: string;
  /** The worst that it can cause. An outage is an error, a missed deadline or a program that ends. */
  readonly causes: "wrong answers" | "outages";
  /** It explains nothing before this time of the run. Missing if it has lasted from the start, or its time is not known. */
  readonly fromUs?: number | undefined;
  /** Set if the run is incomplete because of it, and so cannot be valid either. */
  readonly voidsRun?: true;
};

/** Trouble after which a run shows nothing. */
export function voiding(reason: string, fromUs?: number): Doubt {
  return { reason, causes: "wrong answers", fromUs, voidsRun: true };
}
