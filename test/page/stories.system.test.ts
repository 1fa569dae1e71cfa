import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { storyLink } from "../../controller/page/links.ts";
import { readSite } from "../../controller/page/site.ts";
import { stepsOf, storyList } from "../../controller/page/stories/stories.fixture.ts";
import { browsers, button, lacksBrowser, launchBrowser, visit } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { clickMarked, walk } from "./story-walk.ts";

const phone = { viewport: { width: 390, height: 844 }, reducedMotion: "reduce" } as const;
const folder = "/a/class/";

describe.skipIf(lacksBrowser)("the guided stories, exported into a folder of a web server", () => {
  const errors: string[] = [];
  const server = createServer();
  let browser: Browser;
  let address: string;

  beforeAll(async () => {
    const site = await readSite(null);
    server.on("request", ({ url = "" }, response) => {
      const file = url.startsWith(folder) ? site.get(url.slice(folder.length) || "index.html") : undefined;
      response.writeHead(file === undefined ? 404 : 200, { "content-type": file?.type ?? "text/plain" });
      response.end(file?.content);
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    address = `http://127.0.0.1:${(server.address() as AddressInfo).port}${folder}`;
    browser = await launchBrowser();
  });
  afterEach(async () => {
    for (const context of browser.contexts()) await context.close();
    expect(errors.splice(0)).toEqual([]);
  });
  afterAll(async () => {
    await browser.close();
    server.closeAllConnections();
    server.close();
  });

  const open = (hash: string, options?: BrowserContextOptions) => visit(browser, address + hash, errors, options);
  const reach = (page: Page, step: string, phase = "done") =>
    page.locator(`main[data-step="${step}"][data-phase="${phase}"]`).waitFor();

  test("a reader takes a story of nodes over, breaks its guarantee by keyboard, and returns", async () => {
    const page = await open(storyLink("commit"), phone);
    const expectNoBarriers = await barrierFinder(page);
    await button(page, "try it from here").click();
    await button(page, "move $150").click();
    await expectNoBarriers("the controls");
    await button(page, "deliver").first().press("Enter");
    await page.getByText('n2 receives "−$150" from n1.').first().waitFor();
    await page.keyboard.press("Enter");
    await page.getByText("n3 has committed, but n2 has aborted.").waitFor();
    await button(page, "Undo").click();
    await page.getByText("Holds so far").waitFor();
    await button(page, "back to the story").click();
    await page.getByText("A bank spreads").waitFor();
  });

  test.each(storyList)(
    "a phone shows each step of $id as Node.js computes it, with its picture and Next",
    async ({ id }) => {
      const page = await open(storyLink(id), phone);
      const expectNoBarriers = await barrierFinder(page);
      const [texts, checked] = [[] as string[], new Set<string>()];
      await walk(page, id, async ({ step, phase }) => {
        const { text, pictureHeight, isInside, look } = await page.evaluate<Measured>(measure);
        expect({ step, isInside, hasPicture: pictureHeight >= 400 }).toEqual({
          step,
          isInside: true,
          hasPicture: true,
        });
        if (phase === "done") texts.push(text);
        if (!checked.has(look) && checked.size < 3) await expectNoBarriers(`step ${step}`);
        checked.add(look);
      });
      expect(texts).toEqual((await stepsOf(id)).map(({ text }) => text));
    },
  );

  test("a prediction hides the outcome until the reader has chosen, and the step has played", async () => {
    const page = await open(storyLink("election", 7));
    await reach(page, "election/7", "predict");
    expect(await page.getByText("a majority").count()).toBe(0);
    await (await barrierFinder(page))("a prediction");
    await button(page, "5 of 5").click();
    await page.getByText("What happened: 3 of 5").waitFor();
    await page.getByText("You expected: 5 of 5").waitFor();
    await page.getByText("a majority").waitFor();
  });

  test("on a phone, a long diagram shows the present, scrolls back, and can be read as text", async () => {
    const page = await open(storyLink("duel", 99), phone);
    const diagram = page.getByRole("figure", { name: "Space-time diagram" });
    await diagram.getByText("“prepare 1” from n1 reaches n2").waitFor({ state: "attached" });
    await expect.poll(() => diagram.evaluate(({ scrollLeft }) => scrollLeft)).toBeGreaterThan(phone.viewport.width);
    await (await barrierFinder(page))("a diagram");
    const picture = () => diagram.locator("canvas").evaluate((canvas: HTMLCanvasElement) => canvas.toDataURL());
    const present = await picture();
    await diagram.evaluate((element) => element.scrollTo(0, 0));
    await expect.poll(picture).not.toBe(present);
  });

  test("the reader goes to a step by the list, takes over, and returns by the link and by the browser", async () => {
    const page = await open("", { reducedMotion: "reduce" });
    await page.getByRole("heading", { name: "3. Raft" }).click();
    await page.getByRole("link", { name: "An election", exact: true }).click();
    await page.getByText("step 1 of").click();
    await page.getByRole("link", { name: "The cable is cut" }).click();
    await button(page, "cable pi-3").click();
    await reach(page, "election/4");
    await page.getByRole("link", { name: "try it from here" }).click();
    await button(page, "pi-3 believes it leads, term 1").waitFor();
    await button(page, "Plug in cable pi-3").click();
    await button(page, "Cut cable pi-3").waitFor();
    await page.getByRole("link", { name: "back to the story" }).click();
    await reach(page, "election/4");
    await button(page, "Back").click();
    await reach(page, "election/3");
    await page.goBack();
    await reach(page, "election/4", "act");
  });

  test("Back leads to the start of a skipped story, and to the end of a finished one", async () => {
    const page = await open("#try/lost-cable", { reducedMotion: "reduce" });
    const back = page.getByRole("link", { name: "Back", exact: true });
    await back.click();
    await walk(page, "election", async () => undefined);
    await button(page, "Next: A leader loses its cable").click();
    await back.click();
    await reach(page, "election/11");
  });

  test("the last step counts as progress and leads on", async () => {
    const page = await open(storyLink("copies"), { reducedMotion: "reduce" });
    await walk(page, "copies", async () => undefined);
    await button(page, "Next: An election").click();
    await page.getByRole("heading", { name: "An election" }).waitFor();
    await page.getByRole("link", { name: "Adrift" }).click();
    await page.getByRole("link", { name: "Go on An election" }).waitFor();
    await page.getByText("Why copies ✓ done").waitFor();
  });

  for (const { name, isLacking, launch } of browsers) {
    describe.skipIf(isLacking)(`in ${name}`, () => {
      let own: Browser;
      beforeAll(async () => {
        own = await launch();
      });
      afterAll(() => own.close());

      test("the pointer is enough to cut a cable in the picture and to predict", async () => {
        const page = await visit(own, address + storyLink("election", 4), errors);
        await reach(page, "election/4", "act");
        await (await barrierFinder(page))("before an act");
        await clickMarked(page);
        await reach(page, "election/4");
        await button(page, "Next").click();
        await button(page, "pi-5").click();
        await page.getByText("What happened: pi-2").waitFor();
        await page.close();
      });

      test("the keyboard is enough to read, predict and act", async () => {
        const page = await visit(own, address + storyLink("election", 3), errors);
        const press = async (...keys: readonly string[]) => {
          for (const key of keys) await page.keyboard.press(key);
        };
        await page.locator(".next:focus").waitFor();
        await press("ArrowRight");
        await reach(page, "election/4", "act");
        await press("Shift+Tab", "Shift+Tab", "Shift+Tab", "Shift+Tab");
        await page.locator(".cable:focus").waitFor();
        await press("Enter");
        await page.locator(".cable.cut").waitFor({ state: "attached" });
        await page.locator(".next:focus").waitFor();
        await press("Enter");
        await reach(page, "election/5", "predict");
        await press("Shift+Tab", "Shift+Tab", "Shift+Tab", "Shift+Tab", "Enter");
        await page.getByText("You expected: pi-5").waitFor();
        await page.getByText("What happened: pi-2").waitFor();
        await (await barrierFinder(page))("after a prediction");
        await press("ArrowLeft");
        await reach(page, "election/4");
        await page.close();
      });
    });
  }
});

/** `look` is the same for steps with the same parts in the same phase. */
type Measured = { text: string; pictureHeight: number; isInside: boolean; look: string };

const measure = `({
  text: document.querySelector(".step-text").textContent,
  pictureHeight: document.querySelector(".step-picture").clientHeight,
  isInside: [".step-words", ".step-picture", "button.next"].every((name) => {
    const { top, right, bottom } = document.querySelector(name).getBoundingClientRect();
    return top >= 0 && right <= innerWidth && bottom <= innerHeight;
  }),
  look: document.querySelector(".step-picture").className + document.querySelector("main").dataset.phase,
})`;
