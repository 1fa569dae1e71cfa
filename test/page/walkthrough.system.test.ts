/** The page of a run with a model file, for each kind of failure. */

import { realpathSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { BrowserContextOptions, Locator, Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import type { Shell } from "../../controller/base/shell.ts";
import { readWalkthroughPage } from "../../controller/page/walkthrough-site.ts";
import { siteOf } from "../../controller/runs/serve/site.ts";
import { readRunFolder } from "../../controller/runs/stored-run.ts";
import { createModelRuns } from "../../controller/runs/tester/model-runs.fixture.ts";
import { storedWalkthroughOf } from "../../controller/runs/tester/stored-walkthrough.ts";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { counterModel, counterServer } from "./broken-counter.fixture.ts";
import { usePage } from "./page.fixture.ts";
import { findTextFlaws, recordCanvasTexts } from "./text-flaws.ts";

const laptop = { width: 1_280, height: 800 };
const phone = { width: 390, height: 720 };
/** High enough that nothing has to scroll. */
const narrow = { width: 390, height: 4_000 };

describe.skipIf(lacksBrowser)("the walkthrough of a run", () => {
  const site = usePage();
  const runs = createModelRuns();
  runs.write("server.mjs", counterServer);

  async function run(bug: string, options: string, model = counterModel()): Promise<void> {
    runs.write("model.mjs", model);
    await runs.run(`test --model model.mjs ${options} -- node server.mjs ${bug}`);
  }

  async function openLatest(options: BrowserContextOptions = {}): Promise<Page> {
    const stored = readRunFolder("latest", runs.folder);
    const walkthrough = stored.kind === "program" ? storedWalkthroughOf(stored) : null;
    if (walkthrough === null) throw new Error("The run has no walkthrough.");
    const page = await site.open("about:blank", { viewport: laptop, ...options });
    await recordCanvasTexts(page);
    await page.goto(await site.serveSite(await readWalkthroughPage(walkthrough)));
    await page.locator("canvas").waitFor();
    return page;
  }

  const textOf = async (page: Page, name: string | RegExp): Promise<string> =>
    (await page.getByRole("region", { name }).innerText()).replaceAll(/\s+/g, " ");
  const current = (page: Page) => page.locator("[aria-current=step]");
  const isAt = (page: Page, step: number) => page.getByText(new RegExp(`^step ${step} of`)).waitFor();

  /** Compares the boxes of all texts, also on the canvas, at the failure and at some steps before it. */
  async function expectNoFlaws(page: Page): Promise<void> {
    for (const size of [laptop, narrow]) {
      await page.setViewportSize(size);
      for (const key of ["End", "ArrowLeft", "Shift+ArrowLeft", "Shift+ArrowLeft", "Home"]) {
        await page.keyboard.press(key);
        expect(await findTextFlaws(page, size === narrow), `${key} at ${size.width}`).toEqual([]);
      }
    }
  }

  test("given a write that a power cut loses, then it opens at the wrong read, and shows the file", async () => {
    await run("no-flush", "--node-count 1 --nemesis power-cut --time-limit 3");
    const page = await openLatest();
    expect(await textOf(page, "n0 answered")).toBe('n0 answered 200 {"count":0}');
    expect(await textOf(page, /^The model expects/)).toContain('200 {"count":1}');
    expect(await current(page).innerText()).toMatch(/n0 → c\d+ 200 \{"count":0\}/);
    expect(await textOf(page, "Steps")).toMatch(
      /POST.*loses its power.*to counts\.log at \d+ not flushed: TORN.*n0 starts again/,
    );
    for (const cause of [/loses its power/, /n0: write \d+ bytes to counts\.log/]) {
      await button(page, "Previous cause").click();
      await current(page).getByText(cause).first().waitFor();
    }
    await (await barrierFinder(page))("a lost write");
    await expectNoFlaws(page);

    const report = await site.open(pathToFileURL(join(runs.folder, "runs/latest/report.html")).href);
    const frame = report.frameLocator("iframe");
    await frame.getByRole("region", { name: "n0 answered" }).getByText('"count"').waitFor();
    await frame.getByText("not flushed: TORN").first().waitFor();
    expect(await report.title()).toBe("node server.mjs no-flush: invalid");

    await report.setViewportSize(phone);
    await report.reload();
    const topOf = async (part: Locator) => (await part.boundingBox())?.y ?? Number.NaN;
    const failing = frame.locator(".wrong > [aria-current=step]");
    expect(await topOf(failing)).toBeGreaterThan(await topOf(frame.locator(".columns")));
    const { y = Number.NaN, height = 0 } = (await failing.boundingBox()) ?? {};
    expect(y + height).toBeLessThan(Math.min(phone.height, await topOf(frame.locator(".step-controls"))));

    const numberOf = async (step: Locator) => step.locator("b").first().innerText();
    const failingNumber = await numberOf(failing);
    await report.emulateMedia({ media: "print" });
    expect(await numberOf(report.locator(".steps .wrong"))).toBe(failingNumber);
    expect(await report.locator("body").innerText()).not.toMatch(/call \d|recoveryMs/);
  });

  test("given a race, then keys and clicks move through the steps, and the log follows as text", async () => {
    await run("race", "--node-count 1 --concurrency 4 --time-limit 3");
    const page = await openLatest({ colorScheme: "dark" });
    await page.getByRole("status").getByText("There was no fault. Some requests overlap").waitFor();
    await isAt(page, 5);
    expect(await textOf(page, "Log of n0")).toMatch(/<b>no markup<\/b>( .* stored \/counters\/\d 1){2}$/);
    await page.keyboard.press("ArrowLeft");
    await isAt(page, 4);
    expect((await textOf(page, "Log of n0")).match(/stored/g)).toHaveLength(1);
    await page.getByRole("region", { name: "Steps" }).getByText("n0 starts.").click();
    await isAt(page, 1);
    const { width = 0 } = (await page.locator("canvas").boundingBox()) ?? {};
    await page.locator("canvas").click({ position: { x: width - 10, y: 40 } });
    await isAt(page, 5);
    await page.keyboard.press("Home");
    await button(page, "Step 5").click();
    await isAt(page, 5);
    await (await barrierFinder(page))("a race, in the dark");
  });

  test("given a retry that counts twice, then it has both attempts, and a row for each node and client", async () => {
    await run("retry", "--node-count 3 --nemesis pause --time-limit 10");
    const page = await openLatest();
    const steps = await textOf(page, "Steps");
    expect(steps).toMatch(/is paused.*(n\d → n0 POST \/counters\/\d).*logs no answer from n0.*\1.*n0 continues/);
    const drawn = await page.evaluate<string[]>(
      "[...document.querySelector('canvas').texts.values()].map((each) => each.text)",
    );
    expect(drawn).toEqual(expect.arrayContaining(["n0", "n1", "n2", ...new Set(steps.match(/\bc\d+\b/g))]));
    await (await barrierFinder(page))("three nodes");
    await expectNoFlaws(page);
  });

  test.each([
    [
      "throw",
      "",
      "The last output of n0",
      /TypeError: Cannot read.*server\.mjs:\d+/,
      /c\d+ → n0 \w+ \/counters\/\d [^→]*n0 fails\.$/,
    ],
    ["hang", "", "n0 answered", /nothing in 18\d/, /waiting for the lock.*gives up.*n0 has not answered\.$/],
    ["no-recovery", "--nemesis crash", "n0 answered", /503 .*the lock file exists/, /200.*is killed.*restarted.*503/],
  ])("given the bug %s, then it shows what happened, and the steps to it", async (bug, options, title, got, steps) => {
    await run(bug, `--node-count 1 --time-limit 6 ${options}`);
    const page = await openLatest();
    expect(await textOf(page, title)).toMatch(got);
    expect((await textOf(page, "Steps")).trim()).toMatch(steps);
    await page.locator(".wrong > [aria-current=step]").waitFor();
    await expectNoFlaws(page);
  });

  test("given long paths and bodies, and many requests at once in real time, then no text covers another", async () => {
    const model = counterModel(`/${"a-long-segment/".repeat(12)}x`, '{ note: "word".repeat(200) }');
    await run("race", "--node-count 1 --concurrency 30 --rate 100 --time-limit 3 --real", model);
    const page = await openLatest();
    expect(await current(page).innerText()).toContain('200 {"count":');
    await expectNoFlaws(page);
    await page.keyboard.press("ArrowRight");
    const moment = await current(page).locator(".sentence code").first().innerText();
    await page.getByLabel("more steps").click();
    expect(await current(page).locator(".sentence code").first().innerText()).toBe(moment);
    await page.getByLabel("more steps").blur();
    await expectNoFlaws(page);
  });

  test("given a run of a release that stored neither the expected answers nor the logs, then it still opens", async () => {
    await run("race", "--node-count 1 --concurrency 4 --time-limit 3");
    const { promises, diskStops: _, shrunkFrom: __, ...rest } = JSON.parse(runs.read("verdict.json"));
    const former = promises.map((promise: object) => ({ ...promise, deadEnd: undefined }));
    runs.write("runs/latest/verdict.json", JSON.stringify({ ...rest, promises: former }));
    rmSync(join(runs.folder, "runs/latest/logs.jsonl"));
    const page = await openLatest();
    expect(await textOf(page, "The model expects")).toBe('The model expects 200 {"count":2}');
    await isAt(page, 5);
  });

  test("given nodes with handlers in this process, then it shows their messages and what they print", async () => {
    const model = `export default { initial: 0, step: (count) => ({ state: count + 1, output: count + 1 }) };
      export const generate = () => ({ type: "add" });`;
    const program = `export default (node) => {
      let count = 0;
      return {
        add() {
          count += 1;
          process.stderr.write("counted " + count);
          for (const peer of node.ids) if (peer !== node.id) node.send(peer, { type: "note", count });
          return { value: count };
        },
        note() {},
      };
    };`;
    await runs.test(model, program, "--node-count 2 --time-limit 3");
    const page = await openLatest();
    expect(await textOf(page, "The model expects")).toBe("The model expects 2");
    expect(await textOf(page, "Steps")).toMatch(/add.*logs counted 1.*n\d → n\d note count: 1.*add_ok value: 1/);
    await expectNoFlaws(page);
  });

  test("given a failing and a repaired test, then it shows both verdicts and what was tested, and no leader", async () => {
    await run("race", "--node-count 1 --concurrency 4 --time-limit 3");
    const failing = realpathSync(join(runs.folder, "runs/latest"));
    await run("none", "--node-count 1 --nemesis crash --time-limit 6");
    const files = await siteOf([failing, "latest"], { kind: "simulated", bench: null }, {
      folder: runs.folder,
    } as Shell);
    const page = await site.open(await site.serveSite(files ?? new Map()));
    expect((await page.getByRole("table").innerText()).replaceAll(/\s+/g, " ")).toMatch(
      /A: Invalid.*B: Valid.*Command.*race.*--nemesis crash.*Runs.*Requests \d+ in the failing run \d+ Faults 0 .* [1-9]\d*$/,
    );
    await button(page, "steps of B").click();
    await page.getByRole("status").getByText("The model allows every answer.").waitFor();
    expect(await page.locator("main").ariaSnapshot()).not.toMatch(/leader|“line”|cause/);
    await (await barrierFinder(page))("two tests");
  });

  test("given nodes that only fail, then their timeline is never valid, and has neither logs nor leaders", async () => {
    runs.write("failing.mjs", `export default () => ({ echo: () => ({ type: "error", code: 13 }) });`);
    await runs.run("test -w echo --time-limit 2 failing.mjs");
    const files = await siteOf(["latest"], { kind: "simulated", bench: null }, { folder: runs.folder } as Shell);
    const page = await site.open(await site.serveSite(files ?? new Map()));
    await button(page, "Previous event").click();
    await page.getByRole("heading", { name: /Invalid|Unknown/ }).waitFor();
    expect(await page.getByRole("group", { name: "Show" }).getByRole("button").allInnerTexts()).toEqual([
      "cluster",
      "messages",
    ]);
    await button(page, "Legend and keys").click();
    expect(await page.getByRole("dialog").innerText()).not.toMatch(/leader|logs|kill/);
  });

  test("given a valid run, then it shows the faults among some requests", async () => {
    await run("none", "--node-count 1 --nemesis crash --time-limit 6");
    const page = await openLatest();
    await page.getByRole("status").getByText("The model allows every answer.").waitFor();
    expect(await textOf(page, "Steps")).toMatch(/POST.*is killed.*starts again.*GET/);
    await (await barrierFinder(page))("a valid run");
    await expectNoFlaws(page);
  });
});
