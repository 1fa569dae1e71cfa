/** The interface of a peer whose comparison has its own loads and rows. */

import type { Layout, PartName } from "./choices.ts";
import type { MeasureSettings, OnStep } from "./measure.ts";

/** What to measure. */
export type ComparisonSettings = MeasureSettings & {
  readonly parts: readonly PartName[];
  /** Each layout gets its own cluster. */
  readonly layouts: readonly Layout[];
  /** The number of faults of each kind. */
  readonly faults: number;
};

/** An installed system, which starts its own clusters and Adrift's. */
export type OwnComparison = {
  /** The name with the version. */
  readonly title: string;
  /** The method, in sentences. */
  readonly note: string;
  /** Describes the load, if its rounds have a size instead of a duration. */
  readonly load?: (seconds: number) => string;
  /** The parts that it measures. */
  readonly parts: readonly PartName[];
  measure(settings: ComparisonSettings, onStep: OnStep): Promise<void>;
};
