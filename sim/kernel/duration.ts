/** Durations as text, such as `300ms`, `1.5 s`, `2 minutes` or `1m30s`, and as whole microseconds. */

import { plainWord } from "../../device/spelling/words.ts";

const units = [
  [/^h((ou)?rs?)?$/, 3_600_000_000],
  [/^m(in(ute)?s?)?$/, 60_000_000],
  [/^s(ec(ond)?s?)?$/, 1_000_000],
  [/^(m|milli)s(ec(ond)?s?)?$/, 1_000],
  [/^([uµμ]|micro)s(ec(ond)?s?)?$/, 1],
] as const;

/** A number and its unit. A comma before three digits could separate thousands, so it is no decimal comma. */
const part = /(\d{1,9}(?:\.\d{1,6}|,\d{1,2})?|\.\d{1,6}) ?([a-zµμ]+) ?/gy;

/** Whether the text is a duration without a minus sign. */
export function isDuration(text: string): boolean {
  return parseDurationUs(text) >= 0;
}

/** Converts a duration, with or without a sign, to rounded microseconds; `NaN` if the text is not a duration. */
export function parseDurationUs(text: string): number {
  const signed = plainWord(text);
  const unsigned = signed.replace(/^[-+]/, "");
  if (unsigned === "0") return 0;
  let totalUs = 0;
  let length = 0;
  let previousUnitUs = Number.POSITIVE_INFINITY;
  for (const [whole, amount = "", unit = ""] of unsigned.matchAll(part)) {
    const unitUs = units.find(([spelling]) => spelling.test(unit))?.[1];
    if (unitUs === undefined || unitUs >= previousUnitUs) return Number.NaN;
    totalUs += Number(amount.replace(",", ".")) * unitUs;
    length += whole.length;
    previousUnitUs = unitUs;
  }
  if (length === 0 || length < unsigned.length) return Number.NaN;
  return Math.round(signed.startsWith("-") ? -totalUs : totalUs);
}

/** The shortest exact text of a duration: `1.5s`, `300ms`, `2m`. */
export function formatDurationUs(durationUs: number): string {
  const size = Math.abs(durationUs);
  if (size >= 60_000_000 && size % 60_000_000 === 0) return `${durationUs / 60_000_000}m`;
  if (size >= 1_000_000) return `${durationUs / 1_000_000}s`;
  if (size >= 1_000) return `${durationUs / 1_000}ms`;
  return size === 0 ? "0s" : `${durationUs}us`;
}
