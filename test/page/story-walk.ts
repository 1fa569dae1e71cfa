/** Reads a story in a browser, with the pointer. */

import type { Page } from "playwright-core";
import type { StoryId } from "../../controller/page/stories/list.ts";

/** A moment at which the story waits for the reader: for a prediction, for an act, or at the end of a step. */
export type Stop = { readonly step: number; readonly phase: string };

/**
 * Goes through all steps of the story that the page opens, with reduced motion. Takes the first choice of each prediction,
 * and acts in the picture where that is possible.
 */
export async function walk(page: Page, id: StoryId, onStop: (stop: Stop) => Promise<void>): Promise<void> {
  for (let step = 1; ; step += 1) {
    const main = page.locator(`main[data-step="${id}/${step}"]`);
    const next = main.locator("button.next");
    for (;;) {
      const phase = (await main.getAttribute("data-phase")) ?? "";
      await onStop({ step, phase });
      if (phase === "done") break;
      const marked = main.locator("svg [role=button]");
      if (phase === "predict") await main.locator(".guesses button").first().click();
      else await ((await marked.count()) > 0 ? marked : next).click();
      await main.and(page.locator(`:not([data-phase="${phase}"])`)).waitFor();
    }
    if ((await main.locator(".lab").count()) > 0) return;
    await next.click();
  }
}
