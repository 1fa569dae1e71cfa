/** Finds the parts of a text that must stay on one line, for the page, the labs and reports. */

/** A word with hyphens, as in the name `pi-4`, or a number with its unit. */
const part = /(?<![\w-])(?:\w+(?:-\w+)+|\d[\d.,]* (?:[µm]?s|min|h|[kMG]i?B|KiB|bytes?|%)(?![\w-]))/g;

/** Longer parts may break, since they could be wider than a phone. */
const lengthMax = 24;

/** The element around each part. Style sheets give it `white-space: nowrap`, so copied text has no special characters. */
export const unbrokenTag = "no-break";

/** Splits a text, and replaces each part that must stay on one line by the result of `wrap`. */
export function wrapUnbroken<Wrapped>(text: string, wrap: (part: string) => Wrapped): (string | Wrapped)[] {
  const pieces: (string | Wrapped)[] = [];
  let end = 0;
  for (const { 0: found, index } of text.matchAll(part)) {
    if (found.length > lengthMax) continue;
    pieces.push(text.slice(end, index), wrap(found));
    end = index + found.length;
  }
  return [...pieces, text.slice(end)];
}

/** A whole element whose text is not prose, a tag, or the prose between tags. */
const tagOrText = /<(svg|pre|script|style|title)\b.*?<\/\1>|<[^>]*>|([^<]+)/gs;

/** Wraps the parts in HTML that Adrift has generated, in which `<` and `>` occur only in tags. */
export function unbrokenHtml(html: string): string {
  const wrap = (found: string): string => `<${unbrokenTag}>${found}</${unbrokenTag}>`;
  return html.replaceAll(tagOrText, (found, _element, prose?: string) =>
    prose === undefined ? found : wrapUnbroken(prose, wrap).join(""),
  );
}
