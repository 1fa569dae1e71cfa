import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { button, headline, lacksBrowser } from "../browser.fixture.ts";
import { usePage } from "./page.fixture.ts";

const phone = { width: 390, height: 844 };
const screens = [{ width: 1440, height: 900 }, { width: 1280, height: 720 }, { width: 1024, height: 768 }, phone];

/** The parts that must not cover each other. */
const parts = [
  ".head nav :is(a, button, select)",
  ".head h1 button",
  ".help-buttons button",
  ".verdict > :is(h2, p)",
  ".story",
  ".timeline-view",
  ".bench",
  ".controls",
  ".overview",
  "dialog[open]",
];

/** Lists the parts that cover each other or leave the screen, and the names and numbers that are broken. */
const findFlaws = `(() => {
  const nameOf = (element) => element.className || element.textContent.slice(0, 30);
  const boxes = [...document.querySelectorAll(${JSON.stringify(parts.join())})]
    .map((element) => [nameOf(element), element.getBoundingClientRect()]);
  const overlaps = (one, other) =>
    Math.min(one.right, other.right) - Math.max(one.left, other.left) > 1 &&
    Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top) > 1;
  const flaws = boxes.flatMap(([name, box], at) => [
    ...(box.right > innerWidth + 1 ? [name + " leaves the screen"] : []),
    ...boxes.slice(0, at).filter(([, other]) => overlaps(box, other)).map(([other]) => name + " covers " + other),
  ]);
  const texts = document.createTreeWalker(document.querySelector("main"), NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    for (const { 0: part, index } of texts.currentNode.data.matchAll(/pi-\\d|\\d m?s\\b/g)) {
      const range = new Range();
      range.setStart(texts.currentNode, index);
      range.setEnd(texts.currentNode, index + part.length);
      if (new Set([...range.getClientRects()].map(({ top }) => top)).size > 1) flaws.push(part + " is broken");
    }
  }
  return flaws;
})()`;

describe.skipIf(lacksBrowser)("the layout of the page", () => {
  const { open } = usePage();

  /** The page draws itself again in the frame after its size has changed. */
  async function expectNoFlaws(page: Page, where: string): Promise<void> {
    await page.evaluate("new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))");
    expect.soft(await page.evaluate(findFlaws), where).toEqual([]);
  }

  test("given all menus open, then nothing covers the picture or a control, at any width and on a projector", async () => {
    const page = await open("#five-boards/cut-leader?seed=6&at=5.6&for=3.2");
    await button(page, /^pi-4 leads/).click();
    await button(page, "Kill").waitFor();
    await button(page, "more").click();
    await page.getByRole("heading", { level: 1 }).getByRole("button").click();
    for (const screen of screens) {
      await page.setViewportSize(screen);
      await expectNoFlaws(page, `${screen.width} px`);
    }
    await page.setViewportSize({ width: 1440, height: 900 });
    await button(page, "compare").click();
    await page.getByRole("dialog").waitFor();
    await expectNoFlaws(page, "a dialog");
    await page.keyboard.press("Escape");
    await button(page, "Large type for a projector").click();
    await expectNoFlaws(page, "a projector");
  });

  test("given the cluster view, then a menu opens at its board, and a projector leaves it most of the window", async () => {
    const page = await open("#boards-5/quiet?seed=4&at=2");
    await button(page, /^pi-2 /).click();
    await page.locator(".board-menu:near([data-machine=pi-2], 12)").waitFor();
    await page.keyboard.press("p");
    await expectNoFlaws(page, "a projector");
    expect((await page.locator(".cluster-view").boundingBox())?.height).toBeGreaterThan(0.8 * 720);
  });

  test("given a phone, then the picture and all cables are on the first screen, and a tap cuts one", async () => {
    const page = await open("#five-boards/free?seed=6&at=2&for=3.2", { viewport: phone, hasTouch: true });
    await button(page, "Cut cable pi-5").waitFor();
    for (const part of await page.locator(".timeline-view, .cable").all()) {
      const { y = -1, height = 0 } = (await part.boundingBox()) ?? {};
      expect([y >= 0, y + height <= phone.height]).toEqual([true, true]);
    }
    await expectNoFlaws(page, "a phone");
    await button(page, "Cut cable pi-5").tap();
    await button(page, "Plug in cable pi-5").waitFor();
  });

  test.each(["#start", "#boards-7/quiet?seed=4&do=1:write:x=1&at=2&show=messages", "#story/figure-8/10"])(
    "given a phone at %s, then each link is high enough for a finger, and a client's text can be read",
    async (place) => {
      const page = await open(place, { viewport: phone });
      const lines = page.locator(".of-client .panel-line");
      await lines.first().waitFor();
      const links = page.locator(":is(nav, .step-frame > header) :is(a, button, summary):visible");
      const heights = await links.evaluateAll((all) => all.map((each) => each.getBoundingClientRect().height));
      const sizes = await lines.evaluateAll((all) => all.map((each) => getComputedStyle(each).fontSize));
      expect(Math.min(...heights)).toBeGreaterThanOrEqual(24);
      expect(Math.min(...sizes.map(Number.parseFloat))).toBeGreaterThanOrEqual(10);
    },
  );

  test("given a sentence about an earlier event, then it has that event's time, and the present is named apart", async () => {
    const page = await open("#five-boards/free?seed=6&do=2:cut:pi-1&at=2.1", { viewport: phone });
    await page.locator("h1 small", { hasText: "now 2.10 s" }).waitFor();
    await headline(page, "pi-1").waitFor();
    expect(await page.locator("h1 time").textContent()).toBe("2.00 s");
  });

  test("given a phone, then the button that explains an election covers neither the timeline nor the cluster view", async () => {
    const page = await open("#five-boards/cut-leader?seed=6&at=6.5&for=3.2", { viewport: phone });
    const parts = [
      page.locator(".timeline-view canvas"),
      button(page, "explain the last election"),
      page.locator(".bench"),
    ];
    await parts[1]?.waitFor();
    const boxes = await Promise.all(parts.map((part) => part.boundingBox()));
    const edges = boxes.flatMap((box) => (box === null ? [] : [Math.round(box.y), Math.round(box.y + box.height)]));
    expect(edges).toEqual(edges.toSorted((one, other) => one - other));
  });

  test("given a sentence with a name, then the name cannot break, and its text is plain", async () => {
    const page = await open("#five-boards/free?seed=6&at=2");
    await headline(page, "pi-3").waitFor();
    const name = `[...document.querySelectorAll("h1 *")].findLast(({ textContent }) => textContent === "pi-3")`;
    expect(await page.evaluate(`getComputedStyle(${name}).whiteSpace`)).toBe("nowrap");
    expect(await page.getByRole("heading", { level: 1 }).textContent()).toMatch(/^[ -~]+$/);
  });
});
