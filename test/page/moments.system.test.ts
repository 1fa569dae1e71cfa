import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { usePage } from "./page.fixture.ts";

async function answer(page: Page, name: string, feedback: string): Promise<void> {
  await button(page, name).click();
  await page.getByRole("status").filter({ hasText: feedback }).waitFor();
}

/** The point at a share of a bar's length. */
async function pointOn(page: Page, bar: number, share: number): Promise<[number, number]> {
  const { x, y, width } = await page.locator(".bars-span").nth(bar).boundingBox();
  return [x + share * width, y + 5];
}

describe.skipIf(lacksBrowser)("finding the moments", () => {
  const { open, addressOf } = usePage();

  test("taps on a phone solve all histories, and a reload goes on with the next one", async () => {
    const page = await open("#try/moments", { viewport: { width: 390, height: 844 }, hasTouch: true });
    const answers = [[0, 0, 0], [0.6, 1, 0], null, [1, 0, 0], null, null, [3.3, null, 0, 1]];
    for (const [at, shares] of answers.entries()) {
      await page.getByText(`history ${at + 1} of 7`).waitFor();
      expect(await page.getByText("✓ Done").count()).toBe(0);
      for (const [bar, share] of shares?.entries() ?? []) {
        if (share !== null) await page.touchscreen.tap(...(await pointOn(page, bar, share)));
      }
      await answer(page, shares ? "Check my dots" : "Impossible", "Right.");
      if (at === 0) await page.reload();
      else await page.getByRole("link", { name: /^(Next|one more history)$/ }).click();
    }
    await page.getByText("A random history").waitFor();
    await page.goto(addressOf(""));
    await page.getByText("1 of 3 done").waitFor();
  });

  test("keys and the mouse move dots past each other, and wrong answers are explained", async () => {
    const page = await open("#try/moments/4", { colorScheme: "dark" });
    const [a, b, c] = await page.getByRole("slider").all();
    for (const slider of [a, b, c]) await slider.press("ArrowRight");
    await answer(page, "Impossible", "It is possible.");
    await answer(page, "Check my dots", "so C would get 3.");
    await (await barrierFinder(page))("a wrong placement");
    for (let count = 0; count < 6; count += 1) await a.press("ArrowRight");
    await answer(page, "Check my dots", "Right.");
    expect(await a.getAttribute("aria-valuetext")).toBe("time 10, where the stock is 3");
    await page.mouse.move(...(await pointOn(page, 1, 0)));
    await page.mouse.down();
    await page.mouse.move(...(await pointOn(page, 2, 1)));
    await page.mouse.up();
    await c.press("Home");
    await answer(page, "Check my dots", "Place a dot on “C reads 5”.");
    expect(await page.locator(".bars li").allTextContents()).toEqual(["0", "5", "3"]);
  });
});
