import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { startAdrift } from "../../controller/base/adrift-process.fixture.ts";
import { reservePort } from "../../controller/base/ports.ts";
import { pageAddress } from "../../controller/page/access/token.ts";
import { finished } from "../../controller/page/labs/store/step-work.ts";
import { servePage } from "../../controller/page/server.ts";
import { readSite } from "../../controller/page/site.ts";
import { button, headline, lacksBrowser } from "../browser.fixture.ts";
import { temporaryFolder } from "../folders.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { usePage } from "./page.fixture.ts";

const timeout = 60_000;
const codeFile = "my-labs/14-tell-everybody/tell.ts";

describe.skipIf(lacksBrowser)("a learner's work", () => {
  const { browser, addressOf } = usePage();
  const newTab = async (): Promise<Page> => {
    const context = await browser().newContext();
    context.setDefaultTimeout(timeout);
    return await context.newPage();
  };

  test("an older tab follows a newer one, and a new start can be undone after a reload", async () => {
    const older = await newTab();
    await begin(older, addressOf("labs.html#14"));
    const newer = await older.context().newPage();
    await newer.goto(older.url());
    await type(newer, "// an evening");
    await editorOf(older).getByText("an evening").waitFor();
    await button(older, "start again").click();
    await older.reload();
    await button(older, "earlier versions").click();
    await older.getByText("before you started again").waitFor();
    await (await barrierFinder(older))("the versions");
    await button(older, "Go back to this version").click();
    await editorOf(older).getByText("an evening").waitFor();
  });

  test("given blocked storage, then the page says so at once, and its file has the code", async () => {
    const page = await newTab();
    await page.addInitScript(`Object.defineProperty(window, "localStorage", { get() { throw new Error("denied"); } })`);
    await page.goto(addressOf("labs.html"));
    await page.getByRole("alert").getByText("cannot store your work").waitFor();
    await begin(page, addressOf("labs.html#14"));
    await type(page, "// an evening");
    const [download] = await Promise.all([page.waitForEvent("download"), button(page, "Save it as a file").click()]);
    expect(readFileSync(await download.path(), "utf8")).toContain("an evening");
  });

  test("browser and editor share my-labs, across a stop of the server and a change of its port", async () => {
    const [folder, page] = [temporaryFolder(), await newTab()];
    const code = () => readFileSync(join(folder, codeFile), "utf8");
    const server = await serve(folder);
    await page.goto(`${server.address}labs.html#14`);
    await page.getByText(`Your work is kept in ${join(folder, "my-labs")}.`).waitFor();
    expect(readdirSync(folder)).toEqual([]);
    await begin(page, `${server.address}labs.html#14`);
    await type(page, "// in the browser");
    await expect.poll(code, { timeout }).toContain("in the browser");
    writeFileSync(join(folder, codeFile), "// in an editor\r\n");
    await editorOf(page).getByText("in an editor").waitFor();

    await server.close();
    await type(page, "// meanwhile");
    await page.getByRole("alert").getByText("Adrift does not answer").waitFor();
    await serve(folder, server.port);
    await expect.poll(code, { timeout }).toBe("// meanwhile// in an editor\n");

    await page.goto(`${(await serve(folder)).address}labs.html#14`);
    await editorOf(page).getByText("meanwhile").waitFor();
    await button(page, "earlier versions").click();
    await page.getByText("// in the browser").waitFor({ state: "attached" });
  });

  test("after a restart, an open tab and a bookmark ask for the new address, and continue once it has been opened", async () => {
    const [folder, page] = [temporaryFolder(), await newTab()];
    const code = () => readFileSync(join(folder, codeFile), "utf8");
    const first = await startCommand(folder, await reservePort());
    const port = Number(new URL(first.address).port);
    await begin(page, `${first.address}labs.html#14`);
    await first.stop();
    const second = await startCommand(folder, port);
    await type(page, "// meanwhile");
    await page.getByRole("alert").getByText("Open the one in your terminal").waitFor();
    const bookmark = await page.context().newPage();
    await bookmark.goto(`http://127.0.0.1:${port}/labs.html#14`);
    await headline(bookmark, "Open the address from your terminal").waitFor();
    expect(code()).not.toContain("meanwhile");

    await (await page.context().newPage()).goto(second.address);
    await editorOf(bookmark).getByText("meanwhile").waitFor();
    await page.getByText(`Your work is kept in ${join(folder, "my-labs")}.`).waitFor();
    await expect.poll(code, { timeout }).toContain("meanwhile");
  });

  test("work that an earlier release left in the browser reaches my-labs, and overwrites nothing", async () => {
    const [folder, page] = [temporaryFolder(), await newTab()];
    const textOf = (name: string) => readFileSync(join(folder, name), "utf8");
    mkdirSync(dirname(join(folder, codeFile)), { recursive: true });
    writeFileSync(join(folder, codeFile), "// from the terminal");
    const { address } = await serve(folder);
    await page.goto(`${address}font-license.txt`);
    const stored = {
      "adrift lab 14-tell-everybody": JSON.stringify({ source: "// old work", prediction: "a" }),
      "adrift lab 19-your-own-raft": JSON.stringify({ source: "// my Raft", prediction: "a", ...finished }),
      "adrift story election": JSON.stringify(finished),
    };
    await page.evaluate(`void Object.assign(localStorage, ${JSON.stringify(stored)})`);
    await Promise.all([page.waitForResponse(/work\/read/), page.goto(address)]);
    expect(textOf(codeFile)).toBe("// from the terminal");
    expect(textOf("my-labs/19-your-own-raft/raft.ts")).toBe("// my Raft");
    expect(textOf("my-labs/.finished-steps.txt")).toBe("story election\n");
    await page.goto(`${address}labs.html#14`);
    await page.getByRole("alert").getByText("my-labs had other code for lab 14").waitFor();
    await button(page, "earlier versions").click();
    await page.getByText("// old work").waitFor();
    await page.goto((await serve(folder)).address);
    await page.getByRole("link", { name: "Go on" }).waitFor();
  });
});

async function serve(folder: string, port = 0) {
  const server = await servePage(await readSite(null), port, null, folder);
  onTestFinished(server.close);
  return { ...server, address: pageAddress(server.port) };
}

/** Each process has a token of its own. */
async function startCommand(folder: string, port: number) {
  const { child, output, ended } = startAdrift(["open", "--port", String(port)], { cwd: folder });
  const stop = async (): Promise<void> => {
    child.kill("SIGINT");
    await ended;
  };
  onTestFinished(stop);
  return { address: await vi.waitUntil(() => /http:\S+/.exec(output())?.[0], { timeout }), stop };
}

async function begin(page: Page, address: string): Promise<void> {
  await page.goto(address);
  await button(page, "neither").click();
  await button(page, "Change the code").click();
}

function editorOf(page: Page) {
  return page.getByRole("textbox", { name: "tell.ts" });
}

async function type(page: Page, text: string): Promise<void> {
  await editorOf(page).press("ControlOrMeta+Home");
  await page.keyboard.type(text);
}
