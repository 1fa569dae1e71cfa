/** Finds barriers for people who use a screen reader or the keyboard, or who need contrast. */

import axe, { type AxeResults } from "axe-core";
import type { Page } from "playwright-core";
import { expect } from "vitest";

/** Loads axe into a page. Returns a function that expects that axe finds nothing there now; `where` names the place. */
export async function barrierFinder(page: Page): Promise<(where: string) => Promise<void>> {
  await page.evaluate(axe.source);
  return async (where) => {
    const { violations } = await page.evaluate<AxeResults>("axe.run()");
    const barriers = violations.map(({ help, nodes }) => [help, ...nodes.map(({ html }) => html)]);
    // The summary of a CI run has only the start of the message, without the diff.
    expect(barriers, [where, ...barriers.flat().slice(0, 2)].join(": ")).toEqual([]);
  };
}
