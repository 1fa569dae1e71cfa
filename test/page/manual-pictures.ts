/** Renews `docs/pictures` from the real page: `npm run page:pictures`. Needs ffmpeg. */

import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { findLab } from "../../controller/course/lab-folders.ts";
import { readProgram } from "../../controller/course/lab-programs.ts";
import { pageAddress } from "../../controller/page/access/token.ts";
import { servePage } from "../../controller/page/server.ts";
import { readSite } from "../../controller/page/site.ts";
import { root } from "../../site/documents.ts";
import { button, launchBrowser, visit } from "../browser.fixture.ts";
import { counterModel, counterServer } from "./broken-counter.fixture.ts";
import { replaceCode } from "./editing.ts";

const pictures = `${root}docs/pictures`;
const frameMs = 80;
const framesMax = 600;

const folder = mkdtempSync(join(tmpdir(), "adrift-pictures-"));
const server = await servePage(await readSite(null), 0);
const address = pageAddress(server.port);
const browser = await launchBrowser();
try {
  await filmFirstScreen(await browser.newPage({ viewport: { width: 1_180, height: 620 } }));

  const election = await visit(browser, `${address}#boards-5/quiet?seed=4&do=1:cut:pi-1&at=1.283644`, []);
  await button(election, "Plug in cable pi-1").waitFor();
  await election.screenshot({ path: `${pictures}/election.png` });

  const viewport = { width: 1_280, height: 720 };
  await photographLab(await visit(browser, `${address}labs.html#19`, [], { viewport, reducedMotion: "reduce" }));
  await photographWalkthrough();
} finally {
  await browser.close();
  await server.close();
  rmSync(folder, { recursive: true });
}

/** Steps the page's clock, so that the film is smooth on a slow machine too. */
async function filmFirstScreen(page: Page): Promise<void> {
  let frames = 0;
  /** Films until the sentence has contained a text for this long. */
  async function film(text: string, forMs: number): Promise<void> {
    for (let leftMs = forMs; leftMs > 0;) {
      if (frames === framesMax) throw new Error(`The first screen never says "${text}".`);
      await page.clock.runFor(frameMs);
      await page.screenshot({ path: join(folder, `${frames}.png`) });
      frames += 1;
      if (await page.getByRole("status").getByText(text).isVisible()) leftMs -= frameMs;
    }
  }
  await page.clock.install({ time: 0 });
  await page.goto(`${address}?opening`);
  await button(page, "Cut cable pi-1").waitFor();
  await page.clock.pauseAt(3_600_000);
  await film("led by pi-1", 2_500);
  await button(page, "Cut cable pi-1").dispatchEvent("click");
  await film("The others elected", 9_000);
  await button(page, "Plug in cable pi-1").dispatchEvent("click");
  await film("All five agree", 3_000);
  // With one palette for all frames, each stores only the pixels that have changed.
  const filter = "split[a][b];[a]palettegen=128[palette];[b][palette]paletteuse=dither=none";
  const input = ["-framerate", `${1_000 / frameMs}`, "-i", join(folder, "%d.png")];
  execFileSync("ffmpeg", ["-y", "-v", "error", ...input, "-lavfi", filter, `${pictures}/first-screen.gif`]);
}

/** Shows a Raft whose follower compares the previous entry before it has one. */
async function photographLab(page: Page): Promise<void> {
  const raft = readProgram(findLab("19"), "answer/raft.ts");
  await page.locator("fieldset button").first().click();
  await button(page, "Change the code").click();
  await replaceCode(page, raft.replace("termAt(prevLogIndex) !==", "log[prevLogIndex - 1].term !=="));
  await page.locator(".right[aria-busy=false] .problem", { hasText: "TypeError" }).getByRole("button").click();
  await page.locator(".exception").waitFor();
  await page.screenshot({ path: `${pictures}/lab.png` });
}

/** Shows a service that repeats a forwarded request, which then counts twice. */
async function photographWalkthrough(): Promise<void> {
  writeFileSync(join(folder, "server.mjs"), counterServer);
  writeFileSync(join(folder, "model.mjs"), counterModel());
  const options = "--model model.mjs --node-count 3 --nemesis pause --time-limit 10 -- node server.mjs retry";
  spawnSync(process.execPath, [`${root}bin/adrift.mjs`, "test", ...options.split(" ")], { cwd: folder });
  const page = await visit(browser, `file://${folder}/runs/latest/report.html`, [], {
    viewport: { width: 1_280, height: 840 },
  });
  await page.frameLocator("iframe").locator("canvas").waitFor();
  await page.locator("iframe").screenshot({ path: `${pictures}/walkthrough.png` });
}
