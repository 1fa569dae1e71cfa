import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { readCourse } from "../../controller/course/syllabus/read-course.ts";
import { storyLink } from "../../controller/page/links.ts";
import { storyList } from "../../controller/page/stories/stories.fixture.ts";
import { solutions } from "../../controller/page/tab/exercises/goals/solutions.fixture.ts";
import { raftRules } from "../../controller/page/tab/rules/raft-rules.ts";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { usePage } from "./page.fixture.ts";
import { reachStep, solve, walk } from "./story-walk.ts";
import { findTextFlaws, recordCanvasTexts } from "./text-flaws.ts";

const projector = { width: 1280, height: 720 };
const phone = { width: 390, height: 844 };

describe.skipIf(lacksBrowser)("no text overlaps or is cut off", () => {
  const { open, addressOf } = usePage();

  async function openAt(address: string, viewport: typeof phone): Promise<Page> {
    const page = await open("about:blank", { viewport, reducedMotion: "reduce" });
    await recordCanvasTexts(page);
    await page.goto(addressOf(address));
    return page;
  }

  describe.each([projector, phone])("at $width × $height", (viewport) => {
    test.each(storyList)("in any step of the story $id", async ({ id }) => {
      const page = await openAt(storyLink(id), viewport);
      await walk(page, id, async ({ step, phase }) => {
        expect.soft(await findTextFlaws(page), `step ${step}, ${phase}`).toEqual([]);
      });
    });

    test.each(Object.entries(solutions))("at any goal of the exercise %s", async (name, solution) => {
      const page = await openAt(`#try/${name}`, viewport);
      await page.locator(".step-text:not(:empty)").waitFor();
      await solve(page, solution, async () => expect.soft(await findTextFlaws(page)).toEqual([]));
    });

    test.each(readCourse())("in the labs, guides and papers of the chapter $title", async ({ steps }) => {
      const page = await openAt("labs.html", viewport);
      for (const step of steps.filter(({ address }) => address.startsWith("labs.html"))) {
        await page.goto(addressOf(step.address));
        await reachStep(page, step);
        expect.soft(await findTextFlaws(page), step.id).toEqual([]);
        expect
          .soft(await page.locator("main").evaluate((main) => main.scrollWidth - main.clientWidth), step.id)
          .toBe(0);
      }
    });

    test("from the breach of any leading rule to its explained wrong answer", async () => {
      const page = await openAt("#play", viewport);
      for (const { text, mutant } of raftRules) {
        const look = async () => expect.soft(await findTextFlaws(page, viewport === phone), mutant).toEqual([]);
        await button(page, "break a rule").click();
        await button(page, text).click();
        await page.getByRole("heading", { name: text }).waitFor();
        await page.getByText("The rule is broken here").waitFor();
        await look();
        for (let stops = 0; (await button(page, "What follows?").count()) > 0; stops += 1) {
          expect(stops).toBeLessThan(10);
          await button(page, "What follows?").click();
          await look();
        }
        await button(page, "What went wrong?").click();
        await button(page, /the broken rule “/).waitFor();
        await look();
      }
    });
  });

  test("and the check notices a message's label that covers another, or a board", async () => {
    const page = await openAt(storyLink("split", 6), projector);
    await page.locator("main[data-phase=act]").waitFor();
    await page.locator("button.next").click();
    await page.locator(".parcels > g").nth(1).waitFor();
    await page
      .locator(".parcels > g > rect")
      .first()
      .evaluate((label) => {
        for (const [name, value] of Object.entries({ x: -600, y: -200, width: 1_200, height: 400 }))
          label.setAttribute(name, `${value}`);
      });
    const flaws = (await findTextFlaws(page)).join();
    expect(flaws).toContain("covers “pi-1”");
    expect(flaws).toContain(`covers “${await page.locator(".parcels > g").nth(1).textContent()}”`);
  });

  test("and the check notices both, also on a canvas", async () => {
    const page = await openAt(storyLink("election", 11), projector);
    await page.locator(".step-rows canvas").waitFor();
    await page.evaluate(`document.querySelector("h1").style = "width: 70px; overflow: hidden; white-space: nowrap"`);
    await page.evaluate(`document.querySelector("nav > button").style.marginRight = "-70px"`);
    const flaws = await findTextFlaws(page);
    expect(flaws).toEqual(["“An election” is cut off", "“try it from here” overlaps “Back”"]);
    await page.evaluate(`document.querySelector("canvas").getContext("2d").fillText("outside", -9, 60)`);
    expect(await findTextFlaws(page)).toContain("“outside” is cut off");
  });
});
