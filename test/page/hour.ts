/** Measures the page after a simulated hour: its memory, how soon it responds, and its frames while a user moves through the run. */

import type { Browser, Page } from "playwright-core";
import { builtInBench } from "../../controller/base/built-in.ts";
import { pageAddress } from "../../controller/page/access/token.ts";
import { servePage } from "../../controller/page/server.ts";
import { readFreeExperiment, readSite } from "../../controller/page/site.ts";
import { parseBench } from "../../hardware/bench.ts";
import { Heaps } from "./heaps.ts";

/** A figure, and what it may be at most. */
export type Measured = { readonly what: string; readonly measured: string; readonly budget: string };

/** In an hour, five boards that serve 20 operations a second exchange a million messages. */
const operationsPerSecond = 20;
const wantedSpeed = "1 min lasts 1 s";
const dragMs = 4_000;
/** A frame that takes longer than two was dropped. */
const droppedMs = 34;

/** Watches a run for `minutes` of its time, a minute a second, and then uses the page. */
export async function measureLongRun(browser: Browser, minutes: number): Promise<readonly Measured[]> {
  const free = readFreeExperiment();
  const experiment = { ...free, workload: { ...free.workload, operationsPerSecond } };
  const bench = parseBench(builtInBench("five-boards")?.text ?? "", "five-boards.yaml");
  const run = { bench, experiment, seed: 6, mutant: null, acts: [] };
  const server = await servePage(await readSite({ kind: "simulated", run, fingerprint: null }), 0);
  // `waitForFunction` evaluates text, which the page forbids.
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, bypassCSP: true });
  page.setDefaultTimeout(0);
  try {
    const heaps = await Heaps.of(page);
    await page.goto(pageAddress(server.port));
    await page.getByRole("button", { name: "Play", exact: true }).click();
    const before = await heaps.megabytes();
    while (!(await page.getByText(wantedSpeed).isVisible())) await page.keyboard.press("=");
    await page.waitForFunction(`document.querySelector("[role=slider]").ariaValueNow >= ${60 * minutes}`);
    await page.keyboard.press("Space");
    const growth = (await heaps.megabytes()) - before;
    return [
      { what: `memory that ${minutes} minutes need`, measured: `${growth.toFixed(0)} MB`, budget: "100 MB" },
      ...(await responses(page)),
      ...(await movements(page)),
    ];
  } finally {
    await page.close();
    await server.close();
  }
}

/** How soon the page has done what a user asks for. */
async function responses(page: Page): Promise<readonly Measured[]> {
  const timed = async (what: string, budget: string, use: () => Promise<void>): Promise<Measured> => {
    const fromMs = performance.now();
    await use();
    return { what, measured: `${(performance.now() - fromMs).toFixed(0)} ms`, budget };
  };
  const button = (name: string) => page.getByRole("button", { name, exact: true });
  const headline = page.getByRole("heading", { level: 1 });
  return [
    await timed("a branch, after that", "1,000 ms", async () => {
      await button("Cut cable pi-1").click();
      await headline.getByText("Cable pi-1 is cut.").waitFor();
    }),
    await timed("a rewind", "100 ms", async () => {
      await page.getByRole("slider").press("ArrowLeft");
      await headline.getByText("Cable pi-1 is cut.").waitFor({ state: "hidden" });
    }),
    await timed("a search", "500 ms", async () => {
      await page.keyboard.press("/");
      await page.getByRole("dialog").getByRole("listitem").first().waitFor();
    }),
    await timed("the end of the search", "100 ms", async () => {
      await page.keyboard.press("Escape");
      await page.getByRole("dialog").waitFor({ state: "hidden" });
    }),
  ];
}

/** The frames while a user drags the timeline, and zooms from milliseconds to the whole run and back. */
async function movements(page: Page): Promise<readonly Measured[]> {
  const timeline = page.locator(".timeline-view");
  const measure = async (what: string, move: (part: number) => Promise<void>): Promise<Measured> => {
    await page.evaluate(`{
      window.gapsMs = [];
      let lastMs = performance.now();
      const onFrame = (nowMs) => {
        gapsMs.push(nowMs - lastMs);
        lastMs = nowMs;
        window.frame = requestAnimationFrame(onFrame);
      };
      window.frame = requestAnimationFrame(onFrame);
    }`);
    const fromMs = performance.now();
    for (let part = 0; part < 1; part = (performance.now() - fromMs) / dragMs) await move(part);
    const gapsMs = await page.evaluate<readonly number[]>("cancelAnimationFrame(frame), gapsMs.slice(1)");
    const dropped = gapsMs.filter((gapMs) => gapMs > droppedMs).length;
    return {
      what,
      measured: `${dropped} of ${gapsMs.length}, slowest ${Math.max(...gapsMs).toFixed(0)} ms`,
      budget: "0",
    };
  };
  const { x, y, width, height } = (await timeline.boundingBox()) ?? { x: 0, y: 0, width: 0, height: 0 };
  await page.mouse.move(x + width / 2, y + height / 2);
  await page.mouse.down();
  const drag = await measure("frames dropped while dragging", async (part) => {
    await page.mouse.move(x + width * (0.5 + 0.4 * Math.sin(part * 20)), y + height / 2);
  });
  await page.mouse.up();
  const zoom = await measure("frames dropped while zooming", (part) => page.mouse.wheel(0, part < 0.5 ? 100 : -100));
  return [drag, zoom];
}
