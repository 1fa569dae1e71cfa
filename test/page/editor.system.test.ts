import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { usePage } from "./page.fixture.ts";

describe.skipIf(lacksBrowser)("the editor of the labs", () => {
  const { open, addressOf, browser } = usePage();
  const calm = { reducedMotion: "reduce" } as const;

  test("it shows a type error as a hint, completes the members of a node, and describes them", async () => {
    const page = await open("labs.html#14", calm);
    await write(page, 'import type { Node } from "adrift-raft/node";\nlet node: Node;\nnew Map().length;\n');
    await page.locator(".cm-lintRange").getByText("length").hover();
    await page.getByText("Property 'length' does not exist on type 'Map").waitFor();
    await page.keyboard.type("node.");
    await page.getByText("A crash cancels all timers.").waitFor();
    await page.getByRole("option", { name: "send" }).click();
    await page.keyboard.type("(");
    await page.locator(".cm-content").getByText("send", { exact: true }).hover();
    await page.locator(".cm-tooltip-hover").getByText("The message may be lost.").waitFor();
    const script = await (await fetch(addressOf("labs-types.js"))).text();
    expect(script.match(/(?<=^== )\S+/gm)).toEqual(["@typescript/vfs", "typescript"]);
  });

  test("given that the language service cannot be loaded, then code is still completed and run", async () => {
    const page = await browser().newPage(calm);
    page.setDefaultTimeout(120_000);
    await page.route("**/labs-types.js", (route) => route.abort());
    await page.goto(addressOf("labs.html#14"));
    await write(page, 'const greeting = "hel" + "lo";\nthrow new Error(greeting);\n');
    await page.getByText("cannot be loaded: hello").first().waitFor();
    await page.keyboard.type("gree");
    await page.getByRole("option", { name: "greeting" }).waitFor();
  });

  test("it marks a step of a run, and reveals its line without taking the focus, unless the learner types", async () => {
    const page = await open("labs.html", calm);
    await expect.poll(() => page.evaluate("typeof adriftLabTools")).toBe("object");
    await page.evaluate(`{
      const parent = document.createElement("div");
      parent.style.height = "300px";
      document.body.prepend(parent);
      globalThis.editor = adriftLabTools.openEditor(parent, { label: "code", source: "  run();\\n".repeat(500), onChange() {} });
      editor.markRun({ ran: [397, 398, 400, 402, 403, 501], exception: { line: 400, text: "n3 threw here: <b>" } });
      editor.reveal(400);
    }`);
    await page.getByText("n3 threw here: <b>").waitFor();
    expect(await page.locator(".ran").count()).toBe(5);
    expect(await page.locator(".cm-focused").count()).toBe(0);
    await page.locator(".threw").click();
    await page.keyboard.type(";");
    await page.evaluate("editor.reveal(1); new Promise(requestAnimationFrame)");
    expect(await page.locator(".cm-scroller").evaluate((scroller) => scroller.scrollTop)).toBeGreaterThan(1000);
  });
});

async function write(page: Page, code: string): Promise<void> {
  await button(page, "neither").click();
  await button(page, "Change the code").click();
  await page.getByRole("textbox", { name: "tell.ts" }).focus();
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.insertText(code);
}
