/**
 * Measures the page against its budgets, and prints a table: `npm run page:measure`.
 * With `--minutes 60`, also watches a live bench and a run for an hour of their time.
 */

import { parseArgs } from "node:util";
import { gzipSync } from "node:zlib";
import { chromium, type Page } from "playwright-core";
import { pageAddress } from "../../controller/page/access/token.ts";
import { servePage } from "../../controller/page/server.ts";
import { readSite } from "../../controller/page/site.ts";
import { measureLongRun } from "./hour.ts";
import { measureLiveBench } from "./live-hour.ts";

/** The files that a browser loads before the first cut. */
const loaded: readonly string[] = ["tab.js", "worker.js", "page.css", "font.woff2"];
const framesMs = 5_000;

const { values } = parseArgs({ options: { minutes: { type: "string" } } });
const site = await readSite(null);
const server = await servePage(site, 0);
const browser = await chromium.launch({ executablePath: "/usr/bin/chromium", args: ["--no-sandbox"] });
try {
  const address = pageAddress(server.port);
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  await page.goto(address);
  await page.locator(".cluster-view .panel").first().waitFor();
  const firstPictureMs = await page.evaluate<number>("performance.now()");
  const fromMs = performance.now();
  await page.getByRole("link", { name: /^play/i }).click();
  await page.locator(".page .cluster-view .panel").first().waitFor();
  const benchMs = performance.now() - fromMs;
  print("compressed, up to the first cut", `${(compressedBytes() / 1_000).toFixed(1)} kB`, "250 kB");
  print("first picture", `${firstPictureMs.toFixed(0)} ms`, "1,000 ms");
  print("from Play to the bench", `${benchMs.toFixed(0)} ms`, "");
  print("from a click to the parted cable", `${(await cutMs(page)).toFixed(0)} ms`, "50 ms");
  const { perSecond, worstMs } = await frames(page);
  print(
    "frames while a run plays",
    `${perSecond.toFixed(0)} per second, slowest ${worstMs.toFixed(0)} ms`,
    "60 per second",
  );
  print("memory of the tab", `${(await heapMegabytes(page)).toFixed(0)} MB`, "100 MB");
  if (values.minutes !== undefined) {
    await page.close();
    const minutes = Number(values.minutes);
    for (const measure of [measureLiveBench, measureLongRun]) {
      for (const { what, measured, budget } of await measure(browser, minutes)) print(what, measured, budget);
    }
  }
} finally {
  await browser.close();
  await server.close();
}

function print(what: string, measured: string, budget: string): void {
  process.stdout.write(`${what.padEnd(34)} ${measured.padEnd(36)} ${budget}\n`);
}

function compressedBytes(): number {
  const files = [...site].filter(([name]) => loaded.includes(name));
  return files.reduce((sum, [, { content }]) => sum + gzipSync(content, { level: 9 }).length, 0);
}

/** Clicks a cable in the page, and waits until it is drawn with two ends. */
function cutMs(page: Page): Promise<number> {
  return page.evaluate<number>(`new Promise((resolve) => {
    const fromMs = performance.now();
    const check = () => document.querySelector(".cable.cut") && resolve(performance.now() - fromMs);
    new MutationObserver(check).observe(document.body, { subtree: true, attributes: true });
    document.querySelector(".cable[role=button]").dispatchEvent(new MouseEvent("click", { bubbles: true }));
  })`);
}

/** Counts the frames of a few seconds. */
async function frames(page: Page): Promise<{ readonly perSecond: number; readonly worstMs: number }> {
  const times = await page.evaluate<readonly number[]>(`new Promise((resolve) => {
    const times = [];
    const onFrame = (nowMs) => {
      times.push(nowMs);
      if (nowMs - times[0] < ${framesMs}) requestAnimationFrame(onFrame);
      else resolve(times);
    };
    requestAnimationFrame(onFrame);
  })`);
  const gaps = times.slice(1).map((timeMs, at) => timeMs - (times[at] ?? timeMs));
  return { perSecond: (gaps.length * 1_000) / ((times.at(-1) ?? 0) - (times[0] ?? 0)), worstMs: Math.max(...gaps) };
}

async function heapMegabytes(page: Page): Promise<number> {
  const session = await page.context().newCDPSession(page);
  const { usedSize } = await session.send("Runtime.getHeapUsage");
  return usedSize / 1_000_000;
}
