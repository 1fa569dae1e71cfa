import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { mainSteps, optionalSteps, pathOf, timeOf, titleOf } from "../../controller/course/syllabus/course.ts";
import { readCourse } from "../../controller/course/syllabus/read-course.ts";
import { solutions } from "../../controller/page/tab/exercises/goals/solutions.fixture.ts";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { usePage } from "./page.fixture.ts";
import { reachStep, solve } from "./story-walk.ts";

const course = readCourse();
const path = pathOf(course);
const calm = { reducedMotion: "reduce" } as const;
const link = (page: Page, name: string | RegExp) => page.getByRole("link", { name, exact: true }).first();

/** Stores steps as passed, as every release does. */
function storePassed(ids: readonly string[]): void {
  for (const id of ids) localStorage.setItem(`adrift ${id}`, '{"progress":{"isPassed":true,"earlier":null}}');
}

describe.skipIf(lacksBrowser)("the course", () => {
  const { open, addressOf } = usePage();

  test.each(course)("Next alone leads through the chapter $title, and into the next one", async (chapter) => {
    const [steps, main] = [mainSteps(chapter.steps), mainSteps(path)];
    const page = await open(steps[0].address, calm);
    const next = page.locator(".step-frame > nav > .next");
    for (const [at, step] of steps.entries()) {
      const following = main[main.indexOf(step) + 1];
      await reachStep(page, step);
      await page.getByText(`${chapter.title}, ${at + 1} of ${steps.length}`).waitFor();
      const leaving = step.kind === "try" ? /^(?:Next|Skip to): (.*)/ : /^Next: (.*)/;
      while (!leaving.test(await next.innerText())) {
        const { step: part, phase } = await page.locator("main").evaluate(({ dataset }) => ({ ...dataset }));
        await next.press("Enter");
        await page.locator(`main:not([data-step="${part}"][data-phase="${phase}"])`).waitFor();
      }
      expect(leaving.exec(await next.innerText())?.[1]).toBe(following ? titleOf(following) : "The whole course");
      await next.click();
      await (following ? reachStep(page, following) : page.locator(".chapters").waitFor());
    }
  });

  test("each optional step is offered by the step before it", async () => {
    const page = await open("", calm);
    await page.evaluate(storePassed, ["try moments", "story partial"]);
    for (const { title, steps } of course) {
      await page.goto(addressOf(mainSteps(steps).at(-1).address));
      for (const step of optionalSteps(steps)) {
        await link(page, `Optional · ${titleOf(step)} (${timeOf([step])})`).click();
        await reachStep(page, step);
        await page.getByText(`${title}, optional`).waitFor();
      }
    }
  });

  test("progress from the earlier order keeps its ticks, and goes on with what it lacks", async () => {
    const page = await open("", calm);
    await page.evaluate(storePassed, [
      "story one-row",
      "try moments",
      "lab 01-two-threads",
      "read report",
      "story copies",
    ]);
    await page.reload();
    await link(page, /^Go on.*An election/).waitFor();
    await page.getByText("2 of 3 done").click();
    await page.getByText("Read the report ✓ done").waitFor();
  });

  test("Go on returns to a story's step and its predictions, after a glance at a later story and a reload", async () => {
    const page = await open("#story/election/1", calm);
    const choices = page.locator(".guesses button");
    await reachStep(page, path[1]);
    while ((await choices.count()) === 0) {
      const { step, phase } = await page.locator("main").evaluate(({ dataset }) => ({ ...dataset }));
      await page.locator("button.next").click();
      await page.locator(`main:not([data-step="${step}"][data-phase="${phase}"])`).waitFor();
    }
    const [left, choice] = [page.url(), await choices.first().innerText()];
    await choices.first().click();
    await page.getByText(`You expected: ${choice}`).waitFor();
    await page.goto(addressOf("#story/paxos/end"));
    await link(page, "step 1 is unread").waitFor();
    await link(page, "Adrift").click();
    await page.reload();
    await link(page, /^Go on.*An election/).click();
    await page.getByText(`You expected: ${choice}`).waitFor();
    expect(page.url()).toBe(left);
  });

  test("a story can be skipped, and an exercise notices a miss and its end", async () => {
    const page = await open("#story/generals/1", calm);
    await link(page, "skip story").click();
    await page.waitForURL(/labs.html#2$/);
    await page.goto(addressOf("#try/overlap"));
    await button(page, "read x → 2").click();
    await page.getByText("Not this one").waitFor();
    const expectNoBarriers = await barrierFinder(page);
    await solve(page, solutions.overlap, () => expectNoBarriers("a try"));
    await page.getByText("Chapter 2").click();
    await link(page, "Clients whose operations overlap ✓").waitFor();
    await page.keyboard.press("Escape");
    await button(page, "start again").click();
    await page.getByText("task 1 of 2").waitFor();
  });

  test("an exercise explains and undoes a wrong cut, and connects the learner to the board that they ask", async () => {
    const page = await open("#try/lost-cable", calm);
    await page.getByRole("link", { name: "Skip to: Two generals" }).waitFor();
    await button(page, "Cut cable pi-2").press("Enter");
    await page.getByText("went on without pi-2. Time is turned back.").waitFor();
    await button(page, "Cut cable pi-1").press("Enter");
    await button(page, "Write x = 2 at pi-1").click();
    await page.locator('[data-cable="you to pi-1"]').waitFor();
  });

  test("a guide leads to the code, the manual and its search, and back to its step", async () => {
    const page = await open("labs.html#read/rules");
    await link(page, "device/raft/rules.ts").click();
    await page.getByText("isLogUpToDate(").waitFor();
    await link(page, "Manual").click();
    await page.getByRole("heading", { name: "Learn and teach" }).waitFor();
    await page.getByRole("searchbox").fill("quorum");
    expect(await page.locator("main p:has(small) a").first().getAttribute("href")).toContain("glossary.md#");
    await link(page, "Go on with: The paper's rules in Adrift's code").click();
    await button(page, "Mark as done").click();
    await page.reload();
    await page.getByText("✓ Done").waitFor();
  });

  test.each(["read architecture", "paper raft", "lab 03-cut-the-leaders-cable"])("%s has no barriers", async (id) => {
    const step = path.find((each) => each.id === id);
    const page = await open(step.address, { colorScheme: "dark" });
    await reachStep(page, step);
    await page.evaluate("Promise.all([...document.images].map((image) => image.decode()))");
    await (await barrierFinder(page))(id);
  });
});
