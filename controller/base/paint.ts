/** Terminal colours. */

import { terminal } from "./terminal.ts";

/** The supported styles. */
export type Colour = "bold" | "dim" | "red" | "green" | "yellow" | "blue" | "magenta" | "cyan";

/** Styles a text. Returns it unchanged if colours are off. */
export type Paint = (colour: Colour, text: string) => string;

const codes: { readonly [Name in Colour]: readonly [on: number, off: number] } = {
  bold: [1, 22],
  dim: [2, 22],
  red: [31, 39],
  green: [32, 39],
  yellow: [33, 39],
  blue: [34, 39],
  magenta: [35, 39],
  cyan: [36, 39],
};

/** Returns a `Paint` for a stream with or without colours. */
export function painter(isColoured: boolean): Paint {
  if (!isColoured) return (_colour, text) => text;
  return (colour, text) => {
    const [on, off] = codes[colour];
    return text === "" ? "" : terminal.style(on) + text + terminal.style(off);
  };
}
