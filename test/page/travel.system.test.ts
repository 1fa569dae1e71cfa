import { describe, expect, test } from "vitest";
import { storyLink } from "../../controller/page/links.ts";
import { button, headline, lacksBrowser } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { usePage } from "./page.fixture.ts";

/** Lists in `seen` each kind of message when its label first appears. */
const recordLabels = `
  window.seen = new Set();
  new MutationObserver(() => {
    for (const label of document.querySelectorAll(".parcels text:first-of-type")) seen.add(label.textContent.split(" ")[0]);
  }).observe(document.body, { subtree: true, childList: true, characterData: true })`;

describe.skipIf(lacksBrowser)("messages that travel", () => {
  const { open } = usePage();

  test.each(["bench", "logs"])(
    "given show=%s, then one write goes round: request, copies, confirmations, answer",
    async (view) => {
      const page = await open(`#boards-5/quiet?seed=4&at=2&show=${view}`);
      await page.evaluate(recordLabels);
      await button(page, "Write").click();
      await page.locator("[data-machine=you]", { hasText: "pi-1: done" }).waitFor();
      expect(await page.evaluate("seen.delete('heartbeat'), [...seen]")).toEqual(["write", "append", "stored", "done"]);
    },
  );

  test("given other clients, then their operations travel too, and the headline and all panels show the user's write", async () => {
    const page = await open("#boards-5/free?seed=4&at=2");
    await page.evaluate(recordLabels);
    await button(page, "Write").click();
    await headline(page, "Your write x = 1 is done.").waitFor();
    await page.locator(".panel-value", { hasText: "x = 1" }).nth(4).waitFor();
    await expect.poll(() => page.evaluate("[...seen]")).toContain("answer");
  });

  test("given reduced motion, then a story's step has still arrows, and a cross at the cut", async () => {
    const page = await open(storyLink("figure-8", 2), { reducedMotion: "reduce" });
    await page.locator(".parcels").getByText("x = 2").first().waitFor();
    await page.locator(".parcels path.stopped").first().waitFor();
    await (await barrierFinder(page))("still arrows");
  });
});
