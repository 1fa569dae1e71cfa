/** Tabulates the times of each cut. Columns without any known time are left out. */

import { listed, seconds } from "../../base/words.ts";
import type { CutTimes } from "../analysis/cut-times.ts";

/** A table of texts: the cut, the time of its command, and the delays of the following events. */
export type Table = { readonly headings: readonly string[]; readonly rows: readonly (readonly string[])[] };

/** The table for all cuts of a run. */
export function cutTable(cuts: readonly CutTimes[]): Table {
  const shown = columns.filter(({ isKnown }) => isKnown === undefined || cuts.some(isKnown));
  return {
    headings: ["cut", ...shown.map(({ heading }) => heading)],
    rows: cuts.map((cut) => [whatOf(cut), ...shown.map(({ text }) => text(cut))]),
  };
}

type Column = {
  readonly heading: string;
  /** Without it, the column is always shown. */
  readonly isKnown?: (cut: CutTimes) => boolean;
  readonly text: (cut: CutTimes) => string;
};

const columns: readonly Column[] = [
  { heading: "commanded", text: ({ commandedUs }) => seconds(commandedUs) },
  {
    heading: "seen open",
    text: ({ fault, seenUs, commandedUs }) => (fault === "hand" ? "by hand" : after(seenUs, commandedUs, "never")),
  },
  {
    heading: "carrier lost",
    isKnown: ({ carrierLost }) => carrierLost !== null,
    text: ({ carrierLost, commandedUs }) => {
      if (carrierLost === null) return "–";
      const { atUs, uncertaintyUs } = carrierLost;
      const delay = after(atUs, commandedUs, "–");
      return uncertaintyUs === 0 ? delay : `${delay} (± ${milliseconds(uncertaintyUs)})`;
    },
  },
  {
    heading: "noticed",
    isKnown: ({ noticedUs }) => noticedUs !== null,
    text: ({ noticedUs, commandedUs }) => after(noticedUs, commandedUs, "–"),
  },
  {
    heading: "led again",
    text: ({ ledAgainUs, commandedUs }) =>
      ledAgainUs === commandedUs ? "all the time" : after(ledAgainUs, commandedUs, "never"),
  },
];

function whatOf({ fault, cables }: CutTimes): string {
  if (cables.length === 0) return `by the brokers (${fault})`;
  const names = cables.length > namesMax ? `${cables.length} cables` : listed(cables);
  return fault === "cut" || fault === "hand" ? names : `${names} (${fault})`;
}

/** Beyond this number, the cables are only counted. */
const namesMax = 3;

function after(atUs: number | null, commandedUs: number, missing: string): string {
  if (atUs === null) return missing;
  const us = atUs - commandedUs;
  return us === 0 ? "immediately" : `${us < 0 ? "−" : "+"} ${milliseconds(Math.abs(us))}`;
}

function milliseconds(us: number): string {
  return `${(us / 1_000).toFixed(us < 10_000 ? 1 : 0)} ms`;
}
