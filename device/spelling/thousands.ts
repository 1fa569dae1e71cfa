/** Numbers such as `1.000`, which is one in English and a thousand in much of Europe. */

import { plainWord } from "./words.ts";

/** A number with or without a unit, alone or as the time of a promise. */
const amount = /^(?:\w+ within )?[-+]?(([1-9]\d{0,2})\.(\d{3})) ?((?:per )?[a-zµμ/]*)(?: of \w+)?$/;

/**
 * The three decimals that are in doubt, by the unit. Adrift itself writes times such as `1.234s` and `1.234ms`, but never
 * with a last 0. `1.500s` is a usual way to write seconds to the millisecond, but `1.500ms` is more likely 1.5 s.
 */
const decimalsInDoubt = [
  [/^([kmgt]i?|[kmgt]?i?b|[dwy]|days|hz|ppm|entries)?$|byte|bit|bps|\/|per /, /./],
  [/^([muµμ]|milli|micro)s(ec(ond)?s?)?$/, /0$/],
  [/^(s(ec(ond)?s?)?|m(in(ute)?s?)?|h((ou)?rs?)?)$/, /000/],
] as const;

/** If the dot in a value may separate thousands, sentences that name both readings; otherwise `null`. */
export function thousandsDoubt(typed: string): string | null {
  const [, number, whole, decimals = "", unit = ""] = amount.exec(plainWord(typed)) ?? [];
  if (number === undefined) return null;
  if (!decimalsInDoubt.some(([units, doubted]) => units.test(unit) && doubted.test(decimals))) return null;
  const small = decimals.endsWith("0") ? Number(number) : `${number}0`;
  return `The dot in ${number} may separate thousands or decimals. Write ${whole}${decimals}${unit} or ${small}${unit}.`;
}

/** The same for a value of a key, where decimals such as `3.141` are usual. Only a last 0 would not be kept as typed. */
export function thousandsDoubtOfValue(typed: string): string | null {
  return typed.trimEnd().endsWith("0") ? thousandsDoubt(typed) : null;
}
