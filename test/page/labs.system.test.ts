import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { applyPatch } from "../../controller/course/patch.ts";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { replaceCode } from "./editing.ts";
import { usePage } from "./page.fixture.ts";

const endlessLoop = `export default function tell() {
  return {
    broadcast() {
      for (;;);
    },
  };
}
`;

describe.skipIf(lacksBrowser)("the labs in a browser", () => {
  const { open, addressOf, browser } = usePage();

  test("given saved work, then another browser loads it, and replaces other code only after a question", async () => {
    const write = async (code: string) => {
      const page = await open("labs.html#14");
      await button(page, "neither").click();
      await button(page, "Change the code").click();
      await replaceCode(page, code);
      return page;
    };
    const page = await write(fileOfLab("answer/tell.ts"));
    await page.getByRole("heading", { name: "Passed" }).waitFor();
    await page.getByRole("link", { name: "Next: An answer before its question" }).waitFor();
    await page.getByRole("link", { name: "labs" }).click();
    await page.getByLabel("Your name").fill("Zoë/1");
    const [download] = await Promise.all([page.waitForEvent("download"), button(page, "Save my work").click()]);
    const buffer = readFileSync(await download.path());
    expect(JSON.parse(buffer.toString()).name).toBe("Zoë/1");

    const other = await write("// other code");
    await other.getByRole("link", { name: "labs" }).click();
    const load = async (content: Buffer, result: string) => {
      await other.getByLabel("Load saved work").setInputFiles({ name: "a.json", mimeType: "", buffer: content });
      await other.getByRole("status").getByText(result).waitFor();
    };
    await load(buffer.subarray(0, 200), "a.json was not loaded. It is damaged");
    await load(buffer, "Nothing was loaded");
    other.once("dialog", (dialog) => dialog.accept());
    await load(buffer, "Loaded 1 lab.");
    await other.getByRole("link", { name: /Tell everybody.*passed/ }).click();
    await other.getByRole("heading", { name: "Passed" }).waitFor();
    await button(other, "earlier versions").click();
    await other.getByText("// other code").waitFor();
  });

  test("given a learner with a common mistake, then the failure has its line and hint, until the answer passes", async () => {
    const page = await open("labs.html");
    await page.getByRole("link", { name: "Tell everybody" }).click();
    await button(page, "neither").click();
    await page.getByText("You predicted: neither").waitFor();
    await page.getByRole("listitem").getByText("n1 dies. Its last message, to n3, is lost.").waitFor();
    await button(page, "Change the code").click();
    await problem(page, 'n1 was asked to send "A" and survived, but n2 never delivered it.').waitFor();

    await replaceCode(page, fileOfLab("wrong/does-not-forward.ts"));
    await problem(page, 'n2 delivered "A", but n3 never delivered it.').waitFor();
    await page.getByRole("heading", { name: "1 of 3 guarantees holds" }).waitFor();
    await button(page, "Why?").click();
    await page.getByText('"reliable": if one surviving node delivers').waitFor();
    await page.locator(".right[aria-busy=false]").waitFor();
    await button(page, "Details").click();
    await button(page, "show").nth(1).click();
    await page.getByText("n1 is down").waitFor();
    await button(page, "Step back").click();
    await page.getByText("n1 is down").waitFor({ state: "detached" });
    await page.locator(".inspector .part", { hasText: "n1 sent" }).getByText('message: "A"').first().waitFor();
    await button(page, "Play").click();
    await page.getByText("n1 is down").waitFor();
    await button(page, "Details").click();
    await button(page, "line 8").first().click();
    await button(page, "Hint").click();
    await page.getByText("Which node could still send it to n3?").waitFor();

    await replaceCode(page, applyPatch(fileOfLab("answer/tell.ts"), fileOfLab("wrong/remembers-100-messages.patch")));
    await problem(page, 'n2 delivered "1" twice.').waitFor();
    await page.getByRole("listitem").getByText("After a year, the late copies arrive.").waitFor();

    await replaceCode(page, fileOfLab("answer/tell.ts"));
    await page.getByRole("heading", { name: "Passed" }).waitFor();
    await page.getByText(/^uniform: holds in .* random runs of 3 to 7 nodes with delays and deaths/).waitFor();
    await button(page, "a model answer").click();
    await page.getByRole("textbox", { name: "A model answer" }).waitFor();

    await page.reload();
    await page.getByRole("heading", { name: "Passed" }).waitFor();
    await page.getByRole("link", { name: "labs" }).click();
    await page.getByRole("link", { name: /Tell everybody.*passed/ }).waitFor();
  });

  test("given an endless loop, then its line is shown, and the next change is checked as before", async () => {
    const page = await open("labs.html#14");
    await button(page, "neither").click();
    await button(page, "Change the code").click();
    await replaceCode(page, endlessLoop);
    await problem(page, "Does this loop end?").waitFor();
    await problem(page, "line 4").waitFor();
    await replaceCode(page, "const a = ;");
    await problem(page, "Unexpected token.").waitFor();
    await button(page, "start again").click();
    await problem(page, "n2 never delivered it.").waitFor();
  });

  test("given a web server whose policy allows the worker only eval, then the code is still checked", async () => {
    const page = await browser().newPage();
    page.setDefaultTimeout(120_000);
    await page.route("**/labs-judge.js", async (route) => {
      const response = await route.fetch();
      const policy = { "content-security-policy": "default-src 'none'; script-src 'unsafe-eval'" };
      await route.fulfill({ response, headers: { ...response.headers(), ...policy } });
    });
    await page.goto(addressOf("labs.html#14"));
    await button(page, "neither").click();
    await button(page, "Change the code").click();
    await problem(page, "n2 never delivered it.").waitFor();
  });

  test("given an answer whose state is outside of its function, then each node has its own, and it passes", async () => {
    const page = await open("labs.html#14");
    await button(page, "neither").click();
    await button(page, "Change the code").click();
    await replaceCode(page, fileOfLab("right/sends-to-itself-too.ts"));
    await page.getByRole("heading", { name: "Passed" }).waitFor();
  });

  test("given a failure with logs, then they are in the cluster view; and typing over all lines breaks no security policy", async () => {
    const page = await open("labs.html#5");
    await button(page, "n1 leads, and the committed entry is lost").click();
    await page.locator("[data-machine=n1]").getByTitle("3: term 1").waitFor();
    await (await barrierFinder(page))("the logs");
    await button(page, "Change the code").click();
    await page.getByRole("textbox", { name: "votes.ts" }).press("ControlOrMeta+a");
    const box = await page.locator(".code").boundingBox();
    await page.keyboard.type("a = ;");
    await problem(page, "Unexpected token.").waitFor();
    expect(await page.locator(".code").boundingBox()).toEqual(box);
  });

  test("given lab 19, then the task of its stage links to the protocol", async () => {
    const page = await open("labs.html#19");
    await page.locator("fieldset button").first().click();
    await button(page, "Change the code").click();
    await button(page, "Whole task").click();
    await page.getByRole("heading", { name: "Stage 1: elect" }).waitFor();
    await page.getByRole("link", { name: "the protocol" }).first().click();
    await page.getByText("Here n0 asks n1 for its vote").waitFor();
  });

  test("given a lab with a real bench, then its address shows its command", async () => {
    const page = await open("labs.html#3");
    await page.getByText("adrift lab 3").first().waitFor();
    expect(await page.getByRole("link", { name: /^3 Cut the leader/ }).count()).toBe(0);
  });

  test.each(["light", "dark"] as const)("given %s colours, then axe finds no barrier", async (colorScheme) => {
    const page = await open("labs.html", { colorScheme });
    const findBarriers = await barrierFinder(page);
    await page.getByRole("link", { name: "Tell everybody" }).waitFor();
    await findBarriers("the list");
    await page.getByRole("link", { name: "Tell everybody" }).click();
    await button(page, "neither").waitFor();
    await findBarriers("the question");
    await button(page, "neither").click();
    await button(page, "Change the code").waitFor();
    await findBarriers("what happens");
    await button(page, "Change the code").click();
    await button(page, "Hint").click();
    await button(page, "Play").waitFor();
    await findBarriers("a failure with a hint");
    await button(page, "Show this step's code").click();
    await page.locator(".listing ins").getByText("node.send(other").waitFor();
    await findBarriers("the model's code");
    await replaceCode(page, fileOfLab("answer/tell.ts"));
    await page.getByRole("heading", { name: "Passed" }).waitFor();
    await findBarriers("a lab that is passed");
  });
});

function fileOfLab(name: string): string {
  return readFileSync(new URL(`../../docs/labs/14-tell-everybody/${name}`, import.meta.url), "utf8");
}

function problem(page: Page, text: string) {
  return page.getByRole("status").getByText(text);
}
