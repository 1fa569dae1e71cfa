/** Goes through the steps of the course in a browser. */

import type { Page } from "playwright-core";
import type { CourseStep } from "../../controller/course/syllabus/course.ts";

/** A moment at which the story waits for the reader: for a prediction, for an act, or at the end of a step. */
export type Stop = { readonly step: number; readonly phase: string };

const marked = ".cluster-view [data-asked]";

/**
 * Goes through all steps of the story that the page opens, with reduced motion. Takes the first choice of each prediction,
 * and acts in the picture where that is possible.
 */
export async function walk(page: Page, id: string, onStop: (stop: Stop) => Promise<void>): Promise<void> {
  for (let step = 1; ; step += 1) {
    const main = page.locator(`main[data-step="${id}/${step}"]`);
    const next = page.locator("button.next");
    for (;;) {
      const phase = (await main.getAttribute("data-phase")) ?? "";
      await onStop({ step, phase });
      if (phase === "done") break;
      if (phase === "predict") await main.locator(".guesses button").first().click();
      else if ((await main.locator(marked).count()) === 0) await next.click();
      else await clickMarked(page);
      await main.and(page.locator(`:not([data-phase="${phase}"])`)).waitFor();
    }
    if ((await next.innerText()).startsWith("Next: ")) return;
    await next.click();
  }
}

/** Waits until a step shows its content. */
export async function reachStep(page: Page, { id }: CourseStep): Promise<void> {
  await page.locator(`[data-id="${id}"] main :is(.text, .step-text:not(:empty), a.choice)`).first().waitFor();
}

/** Reaches each goal of the open try by the keyboard. Calls `onStop` before each, and at the end. */
export async function solve(page: Page, solution: readonly string[][], onStop: () => Promise<void>): Promise<void> {
  for (const [at, names] of solution.entries()) {
    await page.getByText(`task ${at + 1} of`).waitFor();
    await onStop();
    for (const name of names) await page.getByRole("button", { name: new RegExp(`^${name}`) }).press("Enter");
  }
  await page.getByText("✓ Done").waitFor();
  await onStop();
}

/** Clicks the board or the cable that the step asks for. */
export async function clickMarked(page: Page): Promise<void> {
  await page.mouse.click(...(await page.locator(marked).evaluate(pointOn)));
}

/** A point on a board or a cable. The centre of a curved cable's box may lie beside it. */
function pointOn(part: Element): [x: number, y: number] {
  const cable = part.querySelector("path.target");
  const { x, y, width, height } = part.getBoundingClientRect();
  if (!(cable instanceof SVGPathElement)) return [x + width / 2, y + height / 2];
  const middle = cable.getPointAtLength(cable.getTotalLength() / 2).matrixTransform(cable.getScreenCTM() ?? undefined);
  return [middle.x, middle.y];
}
