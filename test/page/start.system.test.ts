import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { FrameLocator, Page } from "playwright-core";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { createTestShell } from "../../controller/base/shell.fixture.ts";
import { pageAddress } from "../../controller/page/access/token.ts";
import { Film } from "../../controller/page/film/film.ts";
import { storyLink } from "../../controller/page/links.ts";
import { serveLivePage } from "../../controller/page/live/live-page.ts";
import { readFreeExperiment, readOffered } from "../../controller/page/site.ts";
import { storyList } from "../../controller/page/stories/stories.fixture.ts";
import { parseBench } from "../../hardware/bench.ts";
import { button, headline, lacksBrowser, visit } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { usePage } from "./page.fixture.ts";

const link = (page: Page | FrameLocator, name: string | RegExp) => page.getByRole("link", { name, exact: true });
const firstScreen = (page: Page | FrameLocator) => headline(page, "Learn distributed systems");

describe.skipIf(lacksBrowser)("the first screen and the gallery", () => {
  const shell = createTestShell();
  const bench = parseBench("boards: 3", "lesson.yaml");
  const { open, serve, addressOf, browser } = usePage();
  afterAll(() => shell.remove());

  test("given a simulator that has not loaded, then the first screen leads into the course, with one chapter open", async () => {
    const page = await browser().newPage();
    await page.route(/(worker|extras)\.js$/, () => undefined);
    await page.goto(addressOf(""), { waitUntil: "commit" });
    await firstScreen(page).waitFor();
    expect(await page.title()).toContain("Raft");
    const first = page.locator(".chapters ul li[aria-current=step] a");
    expect(await link(page, /^Start the course/).getAttribute("href")).toBe(await first.getAttribute("href"));
    expect(await page.locator(".chapters [open] h3").allTextContents()).toEqual(["1. Crashes and lost messages"]);
    for (const chapter of (await page.locator(".chapters summary").all()).slice(1)) await chapter.press("Enter");
    for (const { id, title } of storyList) {
      expect(await page.locator(`.chapters a[href="${storyLink(id)}"]:visible`).textContent()).toBe(title);
    }
  });

  test("given a browser that is too old, then the page and the labs name the versions that they need", async () => {
    const page = await browser().newPage();
    await page.addInitScript("delete Uint8Array.fromBase64");
    for (const file of ["index.html", "labs.html"]) {
      await page.goto(new URL(file, addressOf("")).href);
      expect(await page.locator("#page").textContent()).toMatch(/too old for Adrift\. Use Chrome \d+/);
    }
  });

  test("given an export that is opened as a file, then the page and the labs ask for a web server", async () => {
    await shell.adrift(["open", "--export", "site"]);
    const page = await browser().newPage();
    for (const file of ["index.html", "labs.html"]) {
      await page.goto(pathToFileURL(join(shell.folder, "site", file)).href);
      expect(await page.locator("#page").textContent()).toMatch(/needs a web server.*http\.server/);
    }
  });

  test.each([
    [
      "#boards-3/quiet?seed=4&do=1:writeAt:pi-4.x=1&at=2",
      'no board "pi-4"',
      "Open quiet on boards-3 instead",
      ".verdict",
    ],
    ["#boards-3/quite", 'Did you mean "quiet"?', "Open quiet on boards-3 instead", ".verdict"],
    ["#kept", "without a stored run", "To the first screen", ".chapters"],
    ["#story/paxoss/1", 'Did you mean "paxos"?', "To the first screen", ".chapters"],
    ["#story/copies/99", "no step “99”", "To the start of “Why copies”", ".step-words"],
    ["#try/moments/first", "no part “first”", "To the start of “Find the moments”", ".step-words"],
    ["labs.html#99", '"#99" names no lab', "To the list of labs", ".lab-list"],
  ])("given the address %s, then the page names its mistake, and leads on", async (address, mistake, way, reached) => {
    const page = await open(address);
    await page.getByRole("alert").getByText(mistake).waitFor();
    await link(page, way).click();
    await page.locator(reached).waitFor();
  });

  test("when cables are cut and plugged in, then the sentence follows, and agrees with the panels", async () => {
    const page = await open("");
    const sentence = (text: string) => page.getByRole("status").filter({ hasText: text }).innerText();
    await sentence("led by pi-1");
    await button(page, "Cut cable pi-1").click();
    const [leader] = /pi-\d/.exec(await sentence("You unplugged the leader. The others elected")) ?? [];
    const logOf = (name?: string) => page.locator(`[data-machine=${name}] .cell`);
    await page.locator(`[data-machine=${leader}]`).getByText("leader").waitFor();
    await logOf(leader).getByText("x = 3").waitFor();
    expect(await logOf("pi-1").last().textContent()).toContain("x = 2");
    await button(page, "Plug in cable pi-1").press("Enter");
    await sentence(`All five agree that ${leader} leads`);
    await logOf("pi-1").getByText("x = 3").waitFor();
    await button(page, "Cut cable pi-1").click();
    await sentence("4 of 5 are enough");
    for (const name of ["pi-2", "pi-3"]) await button(page, `Cut cable ${name}`).click();
    await sentence("all must wait");
  });

  test("given a cut in play, when the user visits the first screen and goes back, then the cut is still there", async () => {
    const page = await open("");
    await link(page, /^play/i).press("Enter");
    await firstScreen(page).waitFor({ state: "detached" });
    await button(page, "Cut cable pi-1").click();
    await button(page, "Plug in cable pi-1").waitFor();
    await link(page, "Adrift").click();
    await firstScreen(page).waitFor();
    await page.goBack();
    await button(page, "Plug in cable pi-1").waitFor();
    await page.goBack();
    await firstScreen(page).waitFor();
    expect(page.url()).toBe(addressOf(""));
  });

  test("given no keyboard, then an election is explained at its address and from a run", async () => {
    const page = await open("#election");
    await headline(page, "3 of 5 votes").waitFor();
    await button(page, "show everything again").click();
    await button(page, "explain the last election").click();
    await button(page, "show everything again").waitFor();
  });

  test("given the gallery, when a question is chosen, then its answer is shown, and back returns to the question", async () => {
    const page = await open("#gallery");
    await headline(page, "Experiments").waitFor();
    const questions = readOffered().experiments.flatMap(({ question }) => question ?? []);
    expect((await page.locator(".exhibits strong").allTextContents()).toSorted()).toEqual(questions.toSorted());
    await link(page, /log-acks-one$/).press("Enter");
    await headline(page, "acknowledged records are gone").waitFor();
    await page.goBack();
    await page.locator("a:focus", { hasText: "log-acks-one" }).waitFor();
    await link(page, "Course").click();
    expect((await page.getByRole("heading", { name: "The course" }).boundingBox())?.y).toBeLessThan(100);
  });

  test.each([
    { colorScheme: "light", viewport: { width: 1280, height: 720 } },
    { colorScheme: "dark", viewport: { width: 390, height: 844 } },
  ] as const)(
    "given $colorScheme colours and $viewport.width pixels, then both fit and have no barrier",
    async (options) => {
      const page = await open("", options);
      await button(page, "Cut cable pi-1").waitFor();
      for (const part of await page.locator(".first-screen > *").all()) {
        const box = await part.boundingBox();
        expect(box && box.y + box.height).toBeLessThanOrEqual(options.viewport.height);
      }
      const findBarriers = await barrierFinder(page);
      for (const [name, heading] of [
        ["Adrift", "Learn distributed systems"],
        ["experiments", "Experiments"],
      ] as const) {
        await link(page, name).click();
        await headline(page, heading).waitFor();
        await findBarriers(heading);
        expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(options.viewport.width);
      }
    },
  );

  test("given a run that is only offered, as by `npm start`, then the first screen links to it", async () => {
    const run = { bench, experiment: { ...readFreeExperiment(), name: "demo" }, seed: 1, mutant: null, acts: [] };
    const page = await open(await serve({ kind: "simulated", run, fingerprint: null, isOnlyOffered: true }));
    await link(page, "the run demo").click();
    await page.getByRole("navigation").getByText("demo on").waitFor();
  });

  test("given a report on disk, then its page leads to the gallery, the first screen and back to the run", async () => {
    await shell.adrift(["demo"]);
    const report = await open(pathToFileURL(join(shell.folder, "runs/latest/report.html")).href);
    const page = report.frameLocator("iframe");
    await link(page, "experiments").click();
    await link(page, /cut-follower$/).click();
    await page.getByRole("navigation").getByText("cut-follower on").waitFor();
    await link(page, "Adrift").click();
    await link(page, /^the run .*demo$/).click();
    await page.getByRole("navigation").getByText("demo on").waitFor();
  });

  test("given a live bench, then its page leads to the first screen, and back to the bench", async () => {
    const recorder = { film: new Film(bench), nowUs: 0, update: () => undefined };
    const source = { recorder, notice: null, act: () => undefined };
    const opened = { bench, experiment: readFreeExperiment(), pulledByHand: [], refusal: null, refusals: [] };
    const served = await serveLivePage({ source, person: null, opened, place: 0 });
    onTestFinished(() => served.close("The lesson is over."));
    // Leaving the page aborts its request for the film, which is no error.
    const page = await visit(browser(), pageAddress(served.port), []);
    await link(page, "Adrift").click();
    await firstScreen(page).waitFor();
    await page.goBack();
    await page.getByText("lesson, live").waitFor();
  });
});
