/** The symbols that tell values apart without colour. */

import type { Variant } from "./model.ts";

/** A circle, a triangle, a square, a diamond, a cross, and a triangle on its tip. */
const shapes = [
  "M0 5a5 5 0 0 0 10 0A5 5 0 0 0 0 5",
  "M5 0l5 10H0z",
  "M.5.5h9v9h-9z",
  "M5 0l5 5-5 5-5-5z",
  "M3 0h4v3h3v4H7v3H3V7H0V3h3z",
  "M0 0h10L5 10z",
] as const;

type SymbolProps = { readonly variant: Variant | undefined; readonly x?: number; readonly y?: number };

/** The room that a symbol takes before a text. */
export function symbolWidth(variant: Variant | undefined): number {
  return variant ? 14 : 0;
}

/** Stands in a line of HTML, or at a position in SVG. */
export function VariantSymbol({ variant, ...position }: SymbolProps) {
  if (!variant) return null;
  return (
    <svg class="variant" viewBox="0 0 10 10" width={10} height={10} aria-hidden="true" {...position}>
      <path d={shapes[(variant - 1) % shapes.length]} />
    </svg>
  );
}
