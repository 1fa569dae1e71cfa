/** The colours of the page. Colour shows the term, and red shows a cut; everything else is shown by shape. */

const names = ["paper", "table", "ink", "ink-2", "ink-3", "grid", "cut"] as const;

export type Theme = { readonly [Name in (typeof names)[number]]: string } & {
  /** The colours of terms, and of text on them, by `(term - 1) % 4`. */
  readonly terms: readonly string[];
  readonly onTerms: readonly string[];
};

const termColours = 4;

/** The colour of a term. Terms start at 1; before the first election, boards are grey. */
export function colourOf(term: number, { terms, ...theme }: Theme): string {
  return term === 0 ? theme["ink-3"] : (terms[(term - 1) % termColours] ?? theme.ink);
}

/** The CSS class with the colours of a term. */
export function termClass(term: number): string {
  return term === 0 ? "no-term" : `term-${((term - 1) % termColours) + 1}`;
}

export function textColourOn(term: number, { onTerms, ink }: Theme): string {
  return onTerms[(term - 1) % termColours] ?? ink;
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
    onTerms: numbers.map((number) => colour(`on-term-${number}`)),
  };
}
