/** Amounts with a unit, such as `2s`, `512 MiB` or `5%`, converted to the unit of a setting. */

import { plainWord } from "./words.ts";

/** The unit in which a setting counts. */
export type Unit = "ms" | "s" | "m" | "days" | "bytes" | "MB" | "MiB" | "Mbps" | "%" | "ppm" | "/s" | "entries";

/** The spellings of units that measure the same, each with its size. */
type Scale = readonly (readonly [RegExp, number])[];

const times: Scale = [
  [/^h((ou)?rs?)?$/, 3_600_000_000],
  [/^m(in(ute)?s?)?$/, 60_000_000],
  [/^s(ec(ond)?s?)?$/, 1_000_000],
  [/^(m|milli)s(ec(ond)?s?)?$/, 1_000],
  [/^([uµμ]|micro)s(ec(ond)?s?)?$/, 1],
];

/** A number and its unit. A comma before three digits could separate thousands, so it is no decimal comma. */
const part = /(\d{1,9}(?:\.\d{1,6}|,\d{1,2})?|\.\d{1,6}) ?([a-zµμ]+) ?/gy;

const dayUs = 86_400_000_000;
const longTimes: Scale = [...times, [/^d(ays?)?$/, dayUs], [/^w(eeks?)?$/, 7 * dayUs], [/^y(ears?)?$/, 365 * dayUs]];
const sizes: Scale = [
  [/^b(ytes?)?$/, 1],
  ...["kilo", "mega", "giga", "tera"].flatMap(
    (prefix, at): Scale => [
      [new RegExp(`^(${prefix[0]}|${prefix})(b|bytes?)?$`), Number(`1e${3 * at + 3}`)],
      [new RegExp(`^(${prefix[0]}i|${prefix.slice(0, 2)}bi)(b|bytes?)?$`), 1_024 * (1 << (10 * at))],
    ],
  ),
];
const scales: readonly Scale[] = [
  longTimes,
  sizes,
  [
    [/^m(bps|bits?(\/s)?)$/, 1],
    [/^g(bps|bits?(\/s)?)$/, 1_000],
  ],
  [
    [/^ppm$/, 1],
    [/^(%|per ?cent)$/, 10_000],
  ],
  [
    [/^hz$|^(ops|req)? ?(\/|per )s(ec(ond)?)?$/, 60],
    [/^(ops|req)? ?(\/|per )min(ute)?$/, 1],
  ],
  [[/^entr(y|ies)$/, 1]],
];

/**
 * The amount in `unit`, which a number alone has too; `NaN` for other text, and for `1,000`, which is one in half of the world.
 * A size is rounded if it is converted, since mebibytes are no whole megabytes.
 */
export function amountIn(text: string, unit?: Unit): number {
  const [, digits = "", typed] = /^([-+]?\d+(?:_\d{3})*(?:\.\d+|,\d{1,2})?) ?(\D*)$/.exec(plainWord(text)) ?? [];
  const number = Number(digits.replaceAll("_", "").replace(",", "."));
  if (typed === "") return number;
  const scale = scales.find((each) => sizeOf(unit, each) > 0) ?? [];
  const [from, to] = [sizeOf(typed, scale), sizeOf(unit, scale)];
  if (typed === undefined && scale === longTimes) return parseDurationUs(text) / to;
  // Removes the error of binary fractions: 0.07 * 10000 is not 700.
  const amount = Number(((number * from) / to).toPrecision(15));
  return scale === sizes && from !== to && amount >= 1 ? Math.round(amount) : amount;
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
    const unitUs = sizeOf(unit, times);
    if (Number.isNaN(unitUs) || unitUs >= previousUnitUs) return Number.NaN;
    totalUs += Number(amount.replace(",", ".")) * unitUs;
    length += whole.length;
    previousUnitUs = unitUs;
  }
  if (length === 0 || length < unsigned.length) return Number.NaN;
  return Math.round(signed.startsWith("-") ? -totalUs : totalUs);
}

/** The unit that the name of a setting implies, in our files or among the settings of a topic. */
export function unitOfKey(key: string): Unit | undefined {
  return unitsOfKeys.find(([pattern]) => pattern.test(key))?.[1];
}

const unitsOfKeys = [
  [/Ms$|\.ms$/, "ms"],
  [/Percent(Max)?$/, "%"],
  [/PpmMax$/, "ppm"],
  [/\.bytes$/, "bytes"],
  [/Megabytes$/, "MB"],
  [/^memoryLimit$/, "MiB"],
  [/Mbps$/, "Mbps"],
  [/PerSecond$/, "/s"],
  [/entries/i, "entries"],
] as const;

function sizeOf(unit: string | undefined, scale: Scale): number {
  return scale.find(([spelling]) => spelling.test(unit?.toLowerCase() ?? ""))?.[1] ?? Number.NaN;
}
