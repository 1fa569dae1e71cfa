import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { findLab } from "../../controller/course/lab-folders.ts";
import { readProgram } from "../../controller/course/lab-programs.ts";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { replaceCode } from "./editing.ts";
import { usePage } from "./page.fixture.ts";
import { findTextFlaws, recordCanvasTexts } from "./text-flaws.ts";

/** About what a browser leaves of a 1366 × 768 screen. */
const viewport = { width: 1366, height: 625 };
const wrongRaft = (name: string): string => readProgram(findLab("19"), `wrong/${name}.patch`);
const printing = wrongRaft("votes-for-any-log").replace("const isVoteFree", 'console.log("asked in", term);\n$&');

describe.skipIf(lacksBrowser)("the debugger on a small laptop", () => {
  const { open, addressOf } = usePage();

  async function openRaft(source: string, diagnosis: string): Promise<Page> {
    const page = await open("about:blank", { viewport, reducedMotion: "reduce" });
    await recordCanvasTexts(page);
    await page.goto(addressOf("labs.html#19"));
    await page.locator("fieldset button").first().click();
    await button(page, "Change the code").click();
    await replaceCode(page, source);
    await settled(page, diagnosis);
    return page;
  }

  test("given a failure, then its causes and its takeover fit, and each pane can fill the window", async () => {
    const page = await openRaft(printing, "up to date");
    expect(await page.getByRole("status").innerText()).toMatch(/^Broken: [^.]* n\d votes for n\d in term \d+\.\s*$/);
    expect(await page.getByText("Check this rule").isVisible()).toBe(false);
    await expectFit(page, "the failure");
    await button(page, "Why?").click();
    await page.getByText("Check this rule").waitFor();
    await expectFit(page, "the rule");
    await button(page, "Less").click();
    await expectCausesFit(page);

    for (const name of ["the boards", "the diagram", "this step", "the variables", "the code"]) {
      await button(page, `Enlarge ${name}`).press("Enter");
      const { width = 0, height = 0 } = (await page.locator(".enlarged").boundingBox()) ?? {};
      expect([width, height + (await heightOf(page, ".run-controls"))], name).toEqual([1366, 625]);
      expect(await findTextFlaws(page), name).toEqual([]);
      await page.keyboard.press("Escape");
      await page.getByRole("status").waitFor();
    }

    await button(page, "Take over here").click();
    await button(page, "Undo").waitFor();
    await settled(page, "up to date");
    await page.getByRole("region", { name: "This step" }).getByText("asked in").waitFor();
    await expectFit(page, "the takeover");
  });

  test("given five nodes, then the failure, the whole run and a takeover with many messages fit", async () => {
    const page = await openRaft(wrongRaft("counts-a-vote-twice"), "of 5 nodes");
    const boards = page.getByRole("group", { name: "Cluster view" });
    await boards.getByText("cut off").first().waitFor();
    expect(await heightOf(page, ".board-row")).toBeLessThan(90);
    await expectCausesFit(page);

    const hiddenWidth = () => page.getByRole("figure").evaluate((each) => each.scrollWidth - each.clientWidth);
    expect(await hiddenWidth()).toBeGreaterThan(0);
    await button(page, "Whole run").click();
    await expect.poll(hiddenWidth).toBe(0);
    await expectFit(page, "the whole run");
    await button(page, "Whole run").click();

    await page.getByRole("slider", { name: "Step" }).fill("5");
    await button(page, "Take over here").click();
    await settled(page, "You are in control");
    for (const [at, node] of ["n0", "n1", "n2"].entries()) {
      await button(page, "Nodes").click();
      await button(page.getByRole("group", { name: node }), "Fire timer").click();
      await button(page, `Messages (${4 * (at + 1)})`).waitFor();
    }
    await button(page, "Crash n4").click();
    await boards.getByText("n4 is down").waitFor();
    expect(await heightOf(page, ".run-actions")).toBeLessThan(40);
    await expectFit(page, "the takeover");

    await button(page, /^Messages/).press("Enter");
    await (await barrierFinder(page))("the menu of messages");
    await page.keyboard.press("Escape");
    expect(await button(page, "deliver").count()).toBe(0);
    await button(page, "Cables").click();
    await button(page, "Pull the cable n0").press("Enter");
    await button(page, "Plug in the cable n0").waitFor();
    await expectFit(page, "the cables");
  });
});

/** Waits for a diagnosis, and for its run. */
function settled(page: Page, diagnosis: string): Promise<void> {
  return page.locator(".right[aria-busy=false] .problem", { hasText: diagnosis }).waitFor();
}

async function heightOf(page: Page, selector: string): Promise<number> {
  return (await page.locator(selector).boundingBox())?.height ?? Number.NaN;
}

/** No text is cut off or covered, and none can be reached only by scrolling, except in the code and the variables. */
async function expectFit(page: Page, where: string): Promise<void> {
  expect.soft(await findTextFlaws(page), where).toEqual([]);
  const scrolling = await page
    .locator("main, .outcome, .diagnosis, .inspector")
    .evaluateAll((all) => all.filter((each) => each.scrollHeight > each.clientHeight).map((each) => each.className));
  expect.soft(scrolling, where).toEqual([]);
}

/** Visits each cause, and returns to the last step. */
async function expectCausesFit(page: Page): Promise<void> {
  const previous = button(page, "Previous cause");
  while (await previous.isEnabled()) {
    await expectFit(page, await page.locator(".step-slider").innerText());
    await previous.click();
  }
  await page.keyboard.press("End");
}
