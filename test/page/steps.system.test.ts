import type { Page } from "playwright-core";
import { describe, expect, test } from "vitest";
import { findLab } from "../../controller/course/lab-folders.ts";
import { readProgram } from "../../controller/course/lab-programs.ts";
import { readSteps } from "../../controller/course/steps/read-steps.ts";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { replaceCode } from "./editing.ts";
import { usePage } from "./page.fixture.ts";

const raftSteps = readSteps(findLab("19"));

describe.skipIf(lacksBrowser)("steps that tick by themselves", () => {
  const { open } = usePage();

  async function openLab(lab: number): Promise<Page> {
    const page = await open(`labs.html#${lab}`, { viewport: { width: 1366, height: 625 } });
    await page.locator("fieldset button").first().click();
    await button(page, "Change the code").click();
    return page;
  }

  test("given pasted code, then the panel shows its first open step, and stays there through a syntax error", async () => {
    const page = await openLab(19);
    await replaceCode(page, raftBefore("raft-handle-replies"));
    await headingOf(page, "Stage 2 · Step 5 of 7: handle the replies").waitFor();
    expect(
      await panelOf(page)
        .getByRole("img", { name: /: holds$/ })
        .count(),
    ).toBe(4);
    await panelOf(page).getByText("carries all entries again").waitFor();
    await resultOf(page).getByText("Step 5 does not hold yet:").waitFor();
    await (await barrierFinder(page))("the ticks");

    await page.keyboard.type("a = ;");
    await resultOf(page).getByText("Unexpected token.").waitFor();
    expect(await headingOf(page, "handle the replies").count()).toBe(1);

    await replaceCode(page, raftBefore("raft-heartbeats"));
    await headingOf(page, "Stage 1 · Step 4 of 5: send heartbeats").waitFor();
    await button(page, "Previous step of the task").click();
    await headingOf(page, "count the votes").getByRole("img", { name: "done" }).waitFor();
    await button(page, "Go to the step to work on: send heartbeats").click();
    await headingOf(page, "send heartbeats").waitFor();
  });

  test("given a whole stage with a bug, then the panel names what is lacking, and the failure is not excused", async () => {
    const page = await openLab(19);
    const offByOne = raftBefore("raft-save")
      .replace("log[index - 1]?.term", "log[index]?.term")
      .replace("Math.min(prevLogIndex - 1, log.length)", "0");
    await replaceCode(page, offByOne);
    await headingOf(page, "Stage 2 · Step 3 of 7: check the previous entry").waitFor();
    await panelOf(page).getByText("Not yet: a follower does not report the leader's first entry in its log.").waitFor();
    await page.locator(".diagnosis.fails").waitFor();
    expect(await resultOf(page).textContent()).toMatch(/Broken: "clients are answered".*Check this rule/);
  });

  test("given a leader that is not reported, then the page names its line, and marks no node as stuck", async () => {
    const page = await openLab(19);
    const code = raftBefore("raft-append").replace('become("leader", currentTerm);', 'role = "leader";');
    const line = code.split("\n").findIndex((text) => text.trim() === 'role = "leader";') + 1;
    await replaceCode(page, code);
    const status = resultOf(page).getByRole("status").filter({ hasText: "but does not report that" });
    await status.getByRole("button", { name: `line ${line}` }).waitFor();
    await panelOf(page).getByText("Not yet: a change of role is not reported.").waitFor();
    await page.locator(".right[aria-busy=false]").waitFor();
    expect(await page.getByText("stuck").count()).toBe(0);
  });

  test("given a Paxos that uses a ballot again, then the panel describes that bug, and no other", async () => {
    const page = await openLab(21);
    await replaceCode(page, readProgram(findLab("21"), "wrong/forgets-its-round.patch"));
    await headingOf(page, "Step 7 of 8: survive a restart").waitFor();
    await panelOf(page).getByText("a proposer uses the same ballot again").waitFor();
    expect(await panelOf(page).getByText("Look for").count()).toBe(0);
  });
});

function raftBefore(tick: string): string {
  return raftSteps.find(({ fields }) => fields.get("tick") === tick)?.previous ?? expect.unreachable();
}

function panelOf(page: Page) {
  return page.getByRole("region", { name: "Instruction" });
}

function headingOf(page: Page, name: string) {
  return panelOf(page).getByRole("heading", { name });
}

function resultOf(page: Page) {
  return page.getByRole("region", { name: "Result" });
}
