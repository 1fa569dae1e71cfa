/** What the bars below a cluster view show. */

import type { ComponentChildren } from "preact";

/** Times are in any unit, from 0. */
export type Bar = {
  readonly label: string;
  readonly from: number;
  readonly to: number;
  /** Without an answer, the bar goes on as a dashed outline. */
  readonly isOpen?: boolean;
  readonly moment?: number | undefined;
  readonly mark?: "chosen" | "wrong" | undefined;
  /** Covers the bar's whole row, and replaces its label for screen readers. */
  readonly control?: ComponentChildren;
};

export type BarChart = {
  /** `null` keeps a row free for an operation that has yet to begin. */
  readonly bars: readonly (Bar | null)[];
  readonly end: number;
  /** Each value holds until the next one. */
  readonly row?: {
    readonly name: string;
    readonly values: readonly { readonly from: number; readonly text: string }[];
  };
};
