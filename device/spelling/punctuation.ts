/** Restores the punctuation of YAML that has passed through a word processor or a web page. */

import { plainText } from "./words.ts";

/** A line around a block of code in Markdown. */
const fence = /^```(ya?ml)?[ \t]*$/gim;
/** Matches where a key or a value may begin. */
const start = String.raw`(?<=(?:^|[-–—:,[{])[\t\p{Zs}\p{Cf}]{0,40})`;
const quoted = String.raw`"(?:[^"\\]|\\[^])*"|'[^']*'`;
const comment = "(?<![^\\s])#.*";
/** In typographic quotation marks, or in one of each kind. */
const typographic = String.raw`(?:[“”„«"][^“”„«»"\n]*[“”»]|[“”„«][^“”„«»"\n]*"|[‘’‚][^‘’‚'\n]*[‘’'])(?=\s*(?:$|[:,\]}#]))`;
const bullet = String.raw`(?<=^[\p{Zs}\p{Cf}]{0,40})[\p{Pd}−•](?=\s)`;
const wideColon = String.raw`(?<=^[ \w-]{1,80})：`;
const blanks = String.raw`[\p{Zs}\p{Cf}]+`;
const token = new RegExp(
  `(?=["'“”„«‘’‚])${start}(?:(?<typographic>${typographic})|${quoted})|${comment}|(?<bullet>${bullet})|(?<colon>${wideColon})|(?<blanks>${blanks})`,
  "gmu",
);

/**
 * Replaces typographic characters where they stand for punctuation: in indentation, as the dash of a list, and around a
 * value. Those inside a value remain, since a path or a description may mean them. Lines keep their numbers.
 */
export function plainPunctuation(written: string): string {
  const text = written.replaceAll(/\r(?!\n)/g, "\n").replaceAll(fence, "");
  let plain = "";
  let end = 0;
  for (const { 0: found, index, groups = {} } of text.matchAll(token)) {
    plain += text.slice(end, index);
    end = index + found.length;
    if (groups["typographic"] !== undefined) plain += requoted(found);
    else if (groups["bullet"] !== undefined) plain += "-";
    else if (groups["colon"] !== undefined) plain += ": ";
    else if (groups["blanks"] !== undefined && isBesidePunctuation(text, index, end)) plain += plainText(found);
    else plain += found;
  }
  return plain + text.slice(end);
}

function requoted(value: string): string {
  const mark = plainText(value.charAt(0));
  return `${mark}${value.slice(1, -1)}${mark}`;
}

function isBesidePunctuation(text: string, from: number, to: number): boolean {
  const before = text.slice(Math.max(from - 2, 0), from);
  return /(^|[\n:,[{]|(^|\s)[\p{Pd}−•])$/u.test(before) || /^[\r\n:,\]}#]?$/.test(text.charAt(to));
}
