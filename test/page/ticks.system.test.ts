import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, onTestFinished, test } from "vitest";
import { findLab } from "../../controller/course/lab-folders.ts";
import { readProgram } from "../../controller/course/lab-programs.ts";
import { formatSavedWork } from "../../controller/course/syllabus/saved-work.ts";
import { pageAddress } from "../../controller/page/access/token.ts";
import { servePage } from "../../controller/page/server.ts";
import { readSite } from "../../controller/page/site.ts";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { temporaryFolder } from "../folders.fixture.ts";
import { replaceCode } from "./editing.ts";
import { usePage } from "./page.fixture.ts";

const timeout = 120_000;
const lab = findLab("8");
const answer = readProgram(lab, `answer/${lab.file}`);
const wrong = answer.replace("return startedAt", "return answeredAt");
const pizza = readProgram(findLab("2"), "answer/pizza.ts");

describe.skipIf(lacksBrowser)("the tick of a lab", () => {
  const { browser, open } = usePage();

  /** A page of a server with `my-labs`. Its errors are not reported, since tests stop the server. */
  async function openWithFolder() {
    const folder = temporaryFolder();
    const server = await serve(folder, 0);
    const page = await (await browser().newContext()).newPage();
    page.context().setDefaultTimeout(timeout);
    await page.goto(`${pageAddress(server.port)}labs.html#8/code`);
    return { page, folder, server, file: join(folder, "my-labs", lab.name, lab.file) };
  }

  test("follows each edit, also one that is left unchecked or made on disk, and saving names what fails", async () => {
    const { page, file } = await openWithFolder();
    for (const edit of [answer.replace(/}\s*$/, ""), wrong]) {
      await page.evaluate("location.hash = '#8/code'");
      await replaceCode(page, answer);
      await verdict(page, "Passed");
      await replaceCode(page, edit);
      await page.evaluate("location.hash = '#all'");
      await mark(page, "begun");
      expect((await save(page)).note).toBe("Saved 1 lab as adrift-work.json. Not passed: lab 8.");
    }
    await expect.poll(() => readFileSync(file, "utf8"), { timeout }).toBe(wrong);
    writeFileSync(file, answer);
    await mark(page, "passed");
    expect((await save(page)).note).toBe("Saved 1 lab as adrift-work.json.");
    writeFileSync(file, `// Größe\n${answer}`, "latin1");
    await mark(page, "unreadable");
    writeFileSync(file, 'export * from "./other.ts";');
    await mark(page, "not checked");
    expect((await save(page)).note).toContain("Hand in the folder my-labs for what this file cannot hold: lab 8.");
    writeFileSync(file, wrong);
    await mark(page, "begun");
    expect((await save(page)).work.labs[lab.name]).toMatchObject({ source: wrong, isPassed: false });
  });

  test("is not taken from a loaded file, whose name stays, unless the load is cancelled", async () => {
    const page = await open("labs.html");
    const load = async (name: string, source: string, result: string) => {
      const work = formatSavedWork({
        name,
        labs: { [lab.name]: { source, prediction: "a", isPassed: true } },
        stories: [],
      });
      await page
        .getByLabel("Load saved work")
        .setInputFiles({ name: "a.json", mimeType: "", buffer: Buffer.from(work) });
      await page.getByRole("status").getByText(result).waitFor();
    };
    for (const name of ["again", "first"]) {
      await load(name, wrong, "Loaded 1 lab");
      await expect.poll(() => page.getByLabel("Your name").inputValue(), { timeout }).toBe(name);
      await mark(page, "begun");
    }
    await load("second", answer, "Nothing was loaded");
    await page.getByRole("link", { name: lab.title }).click();
    await page.getByRole("link", { name: "All labs" }).click();
    await page.reload();
    expect((await save(page)).work.name).toBe("first");
  });

  test("comes without another edit when the server is back", async () => {
    const { page, folder, server } = await openWithFolder();
    await verdict(page, "Your turn");
    // This ends the worker, so that the next check must load it again.
    await replaceCode(page, `Array.prototype.extra = 1;\n${wrong}`);
    await verdict(page, "Fails");
    await server.close();
    await replaceCode(page, answer);
    await verdict(page, "Not checked");
    await serve(folder, server.port);
    await verdict(page, "Passed");
  });

  test("given two tabs that take turns without a pause, then both and the file have every line", async () => {
    const { page, file } = await openWithFolder();
    const tabs = [page, await page.context().newPage()];
    await tabs[1].goto(page.url());
    const lines = Array.from({ length: 8 }, (_, at) => `// line ${at}\n`);
    for (const [at, line] of lines.entries()) {
      await editorOf(tabs[at % 2]).press(at % 2 === 0 ? "ControlOrMeta+Home" : "ControlOrMeta+End");
      await tabs[at % 2].keyboard.insertText(line);
    }
    const linesIn = (text: string) => text.match(/\/\/ line \d/g)?.toSorted();
    const all = linesIn(lines.join(""));
    for (const tab of tabs)
      await expect.poll(async () => linesIn(await editorOf(tab).innerText()), { timeout }).toEqual(all);
    await expect.poll(() => linesIn(readFileSync(file, "utf8")), { timeout }).toEqual(all);
    expect(await page.getByRole("alert").count()).toBe(0);
  });

  test.each([
    ["open.add(number);", "const f = () => node.after(0, f); f(); open.add(number);", "renews itself at once"],
    ["node.after(100, () => sendOrder(number));", "node.after(100, sendOrder(number));", "call stack"],
  ])("is refused with a line and a run if %s becomes %s", async (before, after, problem) => {
    const page = await open("labs.html#2/code");
    await replaceCode(page, pizza.replace(before, after));
    const line = pizza.split(before)[0].split("\n").length;
    await page.locator(".right[aria-busy=false] .problem", { hasText: problem }).getByText(`line ${line}`).waitFor();
    await page.locator(".exception", { hasText: problem }).waitFor();
  });

  test("a step that prints many lines says how many it omits", async () => {
    const page = await open("labs.html#2/code");
    await replaceCode(
      page,
      pizza.replace("open.add(number);", "for (let at = 0; at < 60; at++) console.log(at); throw 1;"),
    );
    await page.getByRole("region", { name: "This step" }).getByText("10 earlier lines left out").waitFor();
  });
});

async function serve(folder: string, port: number) {
  const server = await servePage(await readSite(null), port, null, folder);
  onTestFinished(server.close);
  return server;
}

const editorOf = (page: Page) => page.getByRole("textbox", { name: lab.file });
const verdict = (page: Page, name: string) => page.getByRole("heading", { name, exact: true }).waitFor();
const mark = (page: Page, state: string) => page.getByRole("link", { name: lab.title }).getByText(state).waitFor();

async function save(page: Page) {
  // The page draws the note in its next frame.
  const [download] = await Promise.all([page.waitForEvent("download"), button(page, "Save my work").click()]);
  await page.evaluate("new Promise(requestAnimationFrame)");
  const work = JSON.parse(readFileSync(await download.path(), "utf8"));
  return { work, note: await page.getByRole("status").textContent() };
}
