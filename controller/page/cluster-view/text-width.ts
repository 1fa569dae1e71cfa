/** Estimates the width of text, which spares the browser a layout in each frame. */

/** Smaller text would be hard to read, so it is cut off instead. */
const shrinkMax = 0.68;

/** The width in the page's bold font, rather too large than too small. */
export function textWidth(text: string, fontSize: number): number {
  return fontSize * [...text].reduce((sum, character) => sum + emsOf(character), 0);
}

/** The style that shrinks text of a width until it fits its room, but not below a `--font-min` that it inherits. */
export function shrunkTo(room: number, width: number): { readonly fontSize?: string } {
  if (width <= room) return {};
  return { fontSize: `max(${Math.max(shrinkMax, room / width).toFixed(2)}em, var(--font-min, 0px))` };
}

function emsOf(character: string): number {
  if (/[ ijl.,:;'!|]/.test(character)) return 0.32;
  if (/[frt1I()[\]"“”-]/.test(character)) return 0.44;
  if (/[mwMW%@]|[^ -~]/.test(character)) return 0.9;
  return /[A-Z\d]/.test(character) ? 0.68 : 0.58;
}
