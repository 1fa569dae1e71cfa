/**
 * Saves a screenshot of every step of stories, on a laptop and on a phone, and a sheet of them all:
 * `npm run page:stories -- FOLDER [ID...] [--dark] [--projector]`.
 */

import { join } from "node:path";
import { parseArgs } from "node:util";
import { pageAddress } from "../../controller/page/access/token.ts";
import { storyLink } from "../../controller/page/links.ts";
import { servePage } from "../../controller/page/server.ts";
import { readSite } from "../../controller/page/site.ts";
import { storyList } from "../../controller/page/stories/stories.fixture.ts";
import { launchBrowser, visit } from "../browser.fixture.ts";
import { walk } from "./story-walk.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { dark: { type: "boolean" }, projector: { type: "boolean" } },
});
const [folder, ...ids] = positionals;
const chosen = storyList.filter(({ id }) => ids.length === 0 || ids.includes(id));
if (folder === undefined || chosen.length < ids.length) {
  throw new Error(`Name a folder, and any of these stories: ${storyList.map(({ id }) => id).join(", ")}.`);
}
const viewports = [{ width: 1280, height: 720 }, ...(values.projector ? [] : [{ width: 390, height: 844 }])];

const server = await servePage(await readSite(null), 0);
const browser = await launchBrowser();
const errors: string[] = [];
try {
  for (const { id } of chosen) {
    for (const viewport of viewports) {
      const options = { viewport, reducedMotion: "reduce", colorScheme: values.dark ? "dark" : "light" } as const;
      const page = await visit(browser, `${pageAddress(server.port)}${storyLink(id)}`, errors, options);
      if (values.projector) await page.keyboard.press("p");
      const pictures: Buffer[] = [];
      await walk(page, id, async ({ step, phase }) => {
        const part = { predict: "a-predict", act: "b-act" }[phase] ?? "c";
        const path = join(folder, `${id}-${viewport.width}-${String(step).padStart(2, "0")}${part}.png`);
        pictures.push(await page.screenshot({ path }));
      });
      const images = pictures.map((picture) => `<img src="data:image/png;base64,${picture.toString("base64")}">`);
      await page.goto("about:blank");
      await page.setViewportSize({ width: 2000, height: 100 });
      await page.setContent(
        `<style>img { width: ${viewport.width > 1000 ? 490 : 276}px; outline: 1px solid }</style>${images.join(" ")}`,
      );
      await page.screenshot({ path: join(folder, `${id}-${viewport.width}-all.png`), fullPage: true });
      await page.close();
    }
  }
} finally {
  await browser.close();
  await server.close();
  for (const error of errors) process.stderr.write(`${error}\n`);
}
