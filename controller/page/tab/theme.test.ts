import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { colourOf, termColours, textNameOn } from "./theme.ts";

/** The text and the background of everything that is written on the canvas and in the SVG. Axe checks only HTML. */
const pairs: readonly (readonly [what: string, text: string, background: string])[] = [
  ["times above the timeline and below the whole run", "ink-2", "paper"],
  ["words beside messages and operations, question marks, the terms of followers", "ink", "paper"],
  ["names of cuts", "cut", "paper"],
  ["numbers of contradicting operations", "paper", "ink"],
  ["names of boards, and that one leads", "ink", "body"],
  ["states of boards", "ink-2", "body"],
  ["states of boards that are cut off", "cut", "body"],
  ["the number of clients", "ink", "table"],
  ["labels above the table", "ink-2", "table"],
  ["names of switches", "on-switch", "switch"],
  ...Array.from({ length: termColours }, (_, at) => at + 1).map(
    (term) => [`a leader in term ${term}`, textNameOn(term), `term-${term}`] as const,
  ),
];
/** The least contrast of normal text (WCAG 2.2, 1.4.3, level AA). */
const contrastMin = 4.5;

const css = readFileSync(new URL("style/theme.css", import.meta.url), "utf8");

const light = readColours(/:root \{(.*?)\}/s);
const dark = readColours(/:root:not\(\.projected\) \{(.*?)\}/s);

function readColours(block: RegExp): readonly (readonly [name: string, hex: string])[] {
  const declarations = (block.exec(css)?.[1] ?? "").matchAll(/--([\w-]+): (#\w{6});/g);
  return [...declarations].map(([, name = "", hex = ""]) => [name, hex]);
}

describe.each([
  ["light", new Map(light)],
  // Other colours are those of the light theme.
  ["dark", new Map([...light, ...dark])],
])("given %s colours", (_, colours) => {
  test("then no two of a thousand terms have the same", () => {
    const terms = [...colours].flatMap(([name, hex]) => (name.startsWith("term-") ? [hex] : []));
    expect(new Set(Array.from({ length: 1_000 }, (_, at) => colourOf(at + 1, { terms }))).size).toBe(1_000);
  });

  test.each(pairs)("then %s can be read: %s on %s", (_what, text, background) => {
    const [one = 0, other = 0] = [text, background].map((name) =>
      luminanceOf(colours.get(name) ?? expect.unreachable(name)),
    );
    expect((Math.max(one, other) + 0.05) / (Math.min(one, other) + 0.05)).toBeGreaterThanOrEqual(contrastMin);
  });
});

/** The relative luminance of a colour such as `#1b62a8`, from 0 to 1, as WCAG defines it. */
function luminanceOf(hex: string): number {
  const [red = 0, green = 0, blue = 0] = [1, 3, 5].map((at) => {
    const value = Number.parseInt(hex.slice(at, at + 2), 16) / 255;
    return value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}
