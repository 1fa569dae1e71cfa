/** The colours of the page. Colour shows the term, and red shows a cut; everything else is shown by shape. */

const names = ["paper", "table", "ink", "ink-2", "ink-3", "grid", "cut"] as const;

export type Theme = { readonly [Name in (typeof names)[number]]: string } & {
  /** The colours of the first terms, and of text on them. */
  readonly terms: readonly string[];
  readonly onTerms: readonly string[];
};

/** The style sheet has this many colours that are easy to distinguish. */
export const termColours = 10;
const onLaterTerms = "#0a1518";

/** No colour returns: each later term moves by an irrational share of the hues without red, and of the light shades. */
function laterColour(term: number): string {
  const share = (step: number): number => (term * step) % 1;
  return `hsl(${(30 + 290 * share(0.618034)).toFixed(1)} 62% ${(66 + 14 * share(0.414214)).toFixed(1)}%)`;
}

/** The colour of a term. Terms start at 1; before the first election, boards are grey. */
export function colourOf(term: number, theme: Theme): string {
  return term === 0 ? theme["ink-3"] : (theme.terms[term - 1] ?? laterColour(term));
}

export function textColourOn(term: number, { onTerms, ink }: Theme): string {
  return term === 0 ? ink : (onTerms[term - 1] ?? onLaterTerms);
}

/** The attributes of an element in the colours of a term. */
export function inTerm(term: number, classes = "", style: Readonly<Record<string, string>> = {}) {
  if (term === 0) return { class: `${classes} no-term`, style };
  const [colour, on] =
    term > termColours ? [laterColour(term), onLaterTerms] : [`var(--term-${term})`, `var(--${textNameOn(term)})`];
  return { class: classes, style: { ...style, "--colour": colour, "--on-colour": on } };
}

/** The name of the text's colour on one of the first terms. They are dark and light in turns. */
export function textNameOn(term: number): string {
  return term % 2 === 1 ? "on-dark" : "on-light";
}

/** Reads the theme from the style sheet, which follows the user's light or dark preference. */
export function readTheme(element: Element): Theme {
  const style = getComputedStyle(element);
  const colour = (name: string): string => style.getPropertyValue(`--${name}`).trim();
  const numbers = Array.from({ length: termColours }, (_, place) => place + 1);
  const plain = Object.fromEntries(names.map((name) => [name, colour(name)])) as Record<(typeof names)[number], string>;
  return {
    ...plain,
    terms: numbers.map((number) => colour(`term-${number}`)),
    onTerms: numbers.map((number) => colour(textNameOn(number))),
  };
}
