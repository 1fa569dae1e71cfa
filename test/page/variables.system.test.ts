import { describe, expect, test } from "vitest";
import { findLab } from "../../controller/course/lab-folders.ts";
import { readProgram } from "../../controller/course/lab-programs.ts";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { replaceCode } from "./editing.ts";
import { usePage } from "./page.fixture.ts";

const raft = readProgram(findLab("19"), "answer/raft.ts");
const votesForAnyLog = raft
  .replace("isVoteFree && isUpToDate", "isVoteFree")
  .replace("let commitIndex = 0;", 'let commitIndex = 0;\nconst note = "<b>" + "long ".repeat(30) + "end";');

describe.skipIf(lacksBrowser)("the variables of a lab's run", () => {
  const { open } = usePage();

  test("show why a vote was wrong, and a pin survives steps, a takeover, a crash and an edit", async () => {
    const page = await open("labs.html#19", { viewport: { width: 1366, height: 625 }, reducedMotion: "reduce" });
    await page.locator("fieldset button").first().click();
    await button(page, "Change the code").click();
    await replaceCode(page, votesForAnyLog);
    await page.locator(".right[aria-busy=false] .problem", { hasText: "votes for" }).waitFor();
    const variables = page.getByRole("region", { name: "Variables" });
    const list = (name: string) => variables.getByRole("list", { name, exact: true });
    const item = (name: string, hasText: string | RegExp) => list(name).getByRole("listitem").filter({ hasText });

    await item("Changes", /votedFor: \S+ → "n\d"/).waitFor();
    await item("Locals of onRequestVote", /isUpToDate:\s+false/).waitFor();
    await variables.getByRole("button", { name: "onRequestVote" }).first().click();
    await page.locator(".ran", { hasText: "voteFor(src);" }).waitFor();
    await variables.getByRole("navigation").getByRole("button", { name: "voteFor" }).click();
    await page.locator(".ran", { hasText: "function voteFor(" }).waitFor();

    const note = item("State", "note:");
    expect(await note.textContent()).toMatch(/…$/);
    await note.getByRole("button", { name: /<b>long/ }).click();
    await item("State", 'long end"').waitFor();

    await list("State").getByRole("button", { name: "Pin votedFor" }).click();
    const pinned = list("votedFor on all nodes").getByRole("listitem");
    await expect.poll(() => pinned.count()).toBe(3);
    await (await barrierFinder(page))("a pinned variable");
    const atVote = await pinned.allTextContents();
    await button(page, "Step back").click();
    await expect.poll(() => pinned.allTextContents()).not.toEqual(atVote);

    await variables.getByRole("button", { name: /last change on n\d/ }).click();
    await variables.locator(".name.changed", { hasText: "votedFor" }).waitFor();
    await page.getByRole("slider", { name: "Step" }).press("End");
    await button(page, "Step back").click();

    await button(page, "Take over here").click();
    await page
      .getByRole("button", { name: /^Crash/ })
      .first()
      .click();
    await item("votedFor on all nodes", "crashed").waitFor();
    await replaceCode(page, raft.replace("let commitIndex = 0;", "let commitIndex = 0, added = 7;"));
    await item("State", /added:\s+7/).waitFor();
    await item("votedFor on all nodes", "crashed").waitFor();
  });
});
