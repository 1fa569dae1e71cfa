import { describe, expect, test } from "vitest";
import { storyLink } from "../../controller/page/links.ts";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { usePage } from "./page.fixture.ts";

/** Lists in `seen` each kind of message when its label first appears. */
const recordLabels = `
  window.seen = new Set();
  new MutationObserver(() => {
    for (const label of document.querySelectorAll(".parcel b")) seen.add(label.textContent.split(" ")[0]);
  }).observe(document.body, { subtree: true, childList: true, characterData: true })`;

describe.skipIf(lacksBrowser)("messages that travel", () => {
  const { open } = usePage();

  test("given the sandbox's logs, then one write goes round: request, copies, confirmations, answer", async () => {
    const page = await open("#boards-5/quiet?seed=4&at=2&show=logs");
    await page.getByLabel("slow motion for").waitFor();
    await page.evaluate(recordLabels);
    await button(page, "Write").click();
    await expect.poll(() => page.evaluate("[...seen].slice(0, 4)")).toEqual(["write", "append", "stored", "done"]);
  });

  test("given reduced motion, then a story's step has still arrows, and names what is lost at the cut", async () => {
    const page = await open(storyLink("figure-8", 2), { reducedMotion: "reduce" });
    await page.getByRole("img", { name: /pi-1 to pi-3: append x = 2, term 1, lost\./ }).waitFor({ state: "attached" });
    expect(await page.locator(".lane .stop").count()).toBeGreaterThan(0);
    await (await barrierFinder(page))("still arrows");
  });
});
