import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { browsers, button, headline } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { usePage } from "./page.fixture.ts";

const said = (page: Page, text: string) =>
  page.getByRole("region", { name: "Sandbox" }).getByRole("status").getByText(text).waitFor();

/** Moves the focus to a control with the Tab key, and presses Enter. */
async function press(page: Page, name: string): Promise<void> {
  const isFocused = () => button(page, name).evaluate((element) => element.matches(":focus"));
  for (let tabs = 0; !(await isFocused()); tabs += 1) {
    expect(tabs, `tabs to ${name}`).toBeLessThan(12);
    await page.keyboard.press("Tab");
  }
  await page.keyboard.press("Enter");
}

for (const { name, isLacking, launch } of browsers) {
  describe.skipIf(isLacking)(`the sandbox in ${name}`, () => {
    const site = usePage(launch);
    const open = (hash: string, width: number, height: number) => site.open(hash, { viewport: { width, height } });

    test("by pointer: the minority cannot commit a write, the majority can, and a link repeats it", async () => {
      const page = await open("#play", 1440, 900);
      await button(page, "pi-1 leads, term 1").waitFor();
      await page.locator(".cell.final", { hasText: "new client" }).nth(4).waitFor();
      await button(page, "messages").click();
      await button(page, "Pause").click();
      await button(page, "Split 2 | 3").click();
      await said(page, "you can write at pi-1");
      await page.locator(".region").nth(1).waitFor();
      await button(page, "Write").click();
      await said(page, "pi-1 has it, but no majority: only 2 of 5.");
      await button(page, /^pi-[345] leads, term 2$/).waitFor();
      await button(page, "Pause").click();
      await (await barrierFinder(page))("a split");
      await page.getByLabel("Ask at").selectOption("any board");
      await button(page, "Write").click();
      await said(page, "has confirmed it.");
      await button(page, "Heal the split").click();
      await said(page, "pi-1 has lost its entry to a newer leader.");
      await button(page, "Pause").click();
      await button(page, "Play").waitFor();
      const at = await page.getByRole("slider").getAttribute("aria-valuenow");
      await page.waitForURL(({ hash }) => hash.includes(`healAll:&at=${at}&`));
      await page.reload();
      await said(page, "pi-1 has lost its entry to a newer leader.");
      await page.getByRole("heading", { name: "Valid so far" }).waitFor();
    });

    test("while time stands still, a board's menu undoes its faults, and the headline follows each", async () => {
      const page = await open("#boards-3/quiet?seed=4&at=2&show=bench", 1280, 720);
      for (const [item, sentence] of [
        ["Pause", "pi-1 is paused."],
        ["Resume", "pi-1 continues."],
        ["Slow disk", "A flush takes 40ms on pi-1."],
        ["Normal disk", "The disk of pi-1 works again."],
      ]) {
        await page.locator("[data-machine=pi-1]").getByRole("button").click();
        await page.getByRole("group", { name: "What to do to pi-1" }).getByText(item).click();
        await headline(page, sentence).waitFor();
      }
    });

    test("a bench with one switch offers one that can split", async () => {
      const page = await open("#five-boards/quiet?seed=6&at=3", 1440, 900);
      await button(page, "Split 2 | 3").click();
      await said(page, "The bench five-boards cannot split like that");
      await button(page, "Use a bench that can").click();
      await said(page, "you can write at pi-1");
    });

    test("with the paper's Raft, a leader that is cut off goes on leading, and a link repeats it", async () => {
      const page = await open("#boards-3/quiet?seed=4&at=2", 1440, 900);
      await page.getByLabel("paper's Raft").check();
      await button(page, "Pause").click();
      await page.waitForURL(/raft=paper/);
      await page.goto(page.url().replace(/\?.*/, "?seed=4&raft=paper&do=0.1:timeOut:pi-1,2:cut:pi-1&at=6&show=logs"));
      await button(page, "pi-1 believes it leads, term 1").waitFor();
      await page.getByText("new leader").first().waitFor();
      expect(await page.getByText("new client").count()).toBe(0);
    });

    test("by pointer: a click picks a message, and dropping it starts a branch", async () => {
      const page = await open("#boards-2/quiet?seed=4&at=2&for=1", 1440, 900);
      const { x = 0, y = 0, height = 0 } = (await page.locator(".names li").first().boundingBox()) ?? {};
      await button(page, "Drop it").click({ force: true });
      await said(page, "Pick a message first");
      // Moves along the gap between the two rows until the pointer shows that a message is within reach.
      let left = 100;
      const cursorFurtherLeft = async () => {
        left = 100 + ((left + 7) % 200);
        await page.mouse.move(x - left, y + height + 35);
        return page.evaluate("document.querySelector('.timeline-view').style.cursor");
      };
      await expect.poll(cursorFurtherLeft).toBe("pointer");
      await page.mouse.click(x - left, y + height + 35);
      await button(page, "Next message").waitFor();
      await button(page, "Drop it").click();
      await headline(page, "A message from pi-1 to pi-2 is dropped.").waitFor();
      await button(page, "next of 2 branches").waitFor();
    });

    test("by keyboard, on a phone: write, read, delay a message, time out, and choose the boards", async () => {
      const page = await open("#boards-3/quiet?seed=4&at=2&for=3.2", 390, 844);
      await button(page, "pi-1 leads, term 1").waitFor();
      for (const key of ["w", "Control+a", ..."a, b", "Enter"]) await page.keyboard.press(key);
      await said(page, "done. pi-1 has confirmed it.");
      for (const key of ["Tab", "ArrowDown", "ArrowDown"]) await page.keyboard.press(key);
      await press(page, "Write");
      await said(page, "pi-2 is not the leader, and says: ask pi-1.");
      await press(page, "Read");
      await said(page, 'pi-2 answers "a, b".');
      await press(page, "Pick a message");
      await button(page, "Next message").waitFor();
      await press(page, "Delay it");
      await headline(page, "is delayed by 100 ms.").waitFor();
      for (const key of ["1", "t"]) await page.keyboard.press(key);
      await headline(page, "A leader has no election timer.").waitFor();
      for (const key of ["3", "t"]) await page.keyboard.press(key);
      await headline(page, "pi-3 times out").waitFor();
      await page.keyboard.press("ArrowRight");
      await headline(page, "boards that still have a leader ignore its request").waitFor();
      await (await barrierFinder(page))("a phone");
      expect(await page.evaluate("document.documentElement.scrollWidth")).toBeLessThanOrEqual(390);
      await page.getByLabel("Number of boards").press("ArrowDown");
      await button(page, "pi-4 follows pi-1, term 1").waitFor();
    });
  });
}
