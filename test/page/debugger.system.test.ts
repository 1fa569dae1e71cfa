import type { BrowserContextOptions, Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { findLab } from "../../controller/course/lab-folders.ts";
import { readProgram } from "../../controller/course/lab-programs.ts";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { replaceCode } from "./editing.ts";
import { usePage } from "./page.fixture.ts";

const elect = readProgram(findLab("19"), "steps/elect/raft.ts");
const raft = readProgram(findLab("19"), "answer/raft.ts");
const throwing = raft.replace("const isVoteFree", 'console.log("asked in", term);\nlog[0].term;\nconst isVoteFree');
const tell = readProgram(findLab("14"), "answer/tell.ts");
const parts = [
  ".instruction",
  ".code",
  ".stages",
  ".diagnosis",
  ".board-row",
  ".space-time",
  ".inspector",
  ".run-panes",
];

describe.skipIf(lacksBrowser)("a lab as a debugger", () => {
  const { open } = usePage();

  async function openLab(lab: number, source: string, diagnosis: string, options?: BrowserContextOptions) {
    const viewport = { width: 1280, height: 720 };
    const page = await open(`labs.html#${lab}`, { viewport, reducedMotion: "reduce", ...options });
    await page.locator("fieldset button").first().click();
    await button(page, "Change the code").click();
    await replaceCode(page, source);
    await settled(page, diagnosis);
    return page;
  }

  test("given an exception, then one screen shows it, each step can be inspected, and a fix runs the same steps", async () => {
    const page = await openLab(19, throwing, "TypeError");
    await expectOneScreen(page);
    await page.getByRole("status").getByRole("button").click();
    await page.locator(".exception", { hasText: /n\d threw here: TypeError/ }).waitFor();
    await part(page, "received").getByText("term: 1", { exact: true }).waitFor();
    await part(page, "printed").getByText("asked in 1").waitFor();

    await page.locator(".space-time canvas").click({ position: { x: 40, y: 40 } });
    await page.getByText("n0 starts.").waitFor();
    await page.keyboard.press("ArrowRight");
    await page.getByText("n1 starts.").waitFor();
    await page.keyboard.press("Shift+ArrowRight");
    await part(page, "sent").getByText("request_vote").waitFor();
    await part(page, "saved").locator("ins").first().waitFor();
    await page.locator(".ran", { hasText: "function startElection" }).waitFor();
    expect(await page.locator(".exception").count()).toBe(0);

    await page.keyboard.press("End");
    await button(page, "Take over here").click();
    await button(page, "Undo").waitFor();
    const position = await page.locator(".step-slider").textContent();
    await replaceCode(page, elect);
    await settled(page, 'the fix holds: your code passes "elect"');
    await part(page, "sent").getByText("voteGranted: true").waitFor();
    expect(await page.locator(".step-slider").textContent()).toBe(position);
    await expectOneScreen(page);
    await (await barrierFinder(page))("a run that is taken over");
  });

  test("given a passed lab, then playing leaves its grade, and neither a syntax error nor a loop ends the play", async () => {
    const page = await openLab(14, tell, "all that this lab asks for", { colorScheme: "dark" });
    const stored = () => page.evaluate("JSON.stringify(localStorage)");
    const before = await stored();
    await button(page, "Take over here").click();
    await settled(page, "You are in control");
    await button(page, "Crash n1").click();
    await page.getByText("n1 is down").waitFor();
    await page.getByRole("heading", { name: "Passed" }).waitFor();
    expect(await stored()).toBe(before);

    const boxes = () => Promise.all([".code", ".board-row"].map((each) => page.locator(each).boundingBox()));
    const usual = await boxes();
    await replaceCode(page, "const a = ;");
    await page.getByText("A run of your earlier code").waitFor();
    expect(await boxes()).toEqual(usual);
    expect(await page.getByRole("img", { name: "held before this change" }).count()).toBe(3);
    await (await barrierFinder(page))("a stale run");

    await replaceCode(page, tell.replace("nodes.add(from);", "for (;;);"));
    await settled(page, "Does this loop end?");
    await replaceCode(page, tell);
    await settled(page, "You are in control");
    await page.getByText("n1 is down").waitFor();
    await button(page, "Undo").click();
    await page.getByText("n1 is down").waitFor({ state: "detached" });
    await button(page, "Back to the check").click();
    await settled(page, "all that this lab asks for");
  });

  test("given a takeover, then its menus offer faults and requests, and an order can be lost by hand", async () => {
    const page = await openLab(11, readProgram(findLab("11"), "answer/leader.ts"), "all that this lab asks for");
    await button(page, "Take over here").click();
    await settled(page, "You are in control");
    await act(page, "Nodes", "n1", "Pull cable");
    await page.getByRole("group", { name: "Cluster view" }).getByText("cut off").waitFor();
    expect(await button(page, "1 order").count()).toBe(0);
    await act(page, "Requests", "n1", "1 order");
    await page.getByText('n1 receives "1 order"').waitFor();
    expect(await button(page, "Requests").getAttribute("aria-expanded")).toBe("false");

    await replaceCode(page, "export const mayAnswer = () => true;");
    await settled(page, "Your code fails the check");
    await act(page, "Requests", "n2", "start election");
    await page.getByText('n2 receives "start election"').waitFor();
    await button(page, "Let it run").click();
    await settled(page, "1 answered order is gone");
    await expectOneScreen(page);
  });

  test("72 columns fit, the divider follows pointer and keys and survives a reload, and a phone does not scroll sideways", async () => {
    const page = await openLab(14, `${"/".repeat(72)}\n${tell.replace("deliver(message);", "")}`, "never delivered");
    const excess = (selector: string) => page.locator(selector).evaluate((each) => each.scrollWidth - each.clientWidth);
    const codeWidth = async () => (await page.locator(".code").boundingBox())?.width;
    expect(await excess(".cm-scroller")).toBe(0);
    await page.getByRole("separator").hover();
    await page.mouse.down();
    await page.mouse.move(400, 300);
    await page.mouse.up();
    expect(await codeWidth()).toBe(400);
    await page.getByRole("separator").press("ArrowRight");
    expect(await codeWidth()).toBeGreaterThan(400);
    const chosen = await codeWidth();
    await page.reload();
    await settled(page, "never delivered");
    expect(await codeWidth()).toBe(chosen);
    await page.setViewportSize({ width: 390, height: 844 });
    await expect.poll(() => excess("main")).toBe(0);
  });
});

/** Waits for a diagnosis, and for its run. */
function settled(page: Page, diagnosis: string): Promise<void> {
  return page.locator(".right[aria-busy=false] .problem", { hasText: diagnosis }).waitFor();
}

/** Chooses a node's action in a menu of the takeover. */
async function act(page: Page, menu: string, node: string, action: string): Promise<void> {
  await button(page, menu).click();
  await button(page.getByRole("group", { name: node }), action).click();
}

function part(page: Page, verb: string) {
  return page.locator(".inspector .part", { hasText: new RegExp(`^n\\d ${verb}`) });
}

async function expectOneScreen(page: Page): Promise<void> {
  for (const selector of parts) {
    const { y = -1, height = 0 } = (await page.locator(selector).boundingBox()) ?? {};
    expect([y >= 0, height > 0, y + height <= 720], selector).toEqual([true, true, true]);
  }
}
