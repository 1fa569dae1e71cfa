import { describe, expect, test } from "vitest";
import { button, headline, lacksBrowser } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { usePage } from "./page.fixture.ts";

describe.skipIf(lacksBrowser)("the explanation of a wrong answer in a browser", () => {
  const { open } = usePage();

  test("given a broken rule, then three sentences below the picture each lead to their moment", async () => {
    const run = "two-switches/slow-leader?seed=1&mutant=reads-at-an-old-leader-without-asking&at=3.9";
    const page = await open(`#${run}`, { viewport: { width: 1440, height: 900 } });
    const panel = page.getByRole("region", { name: "What went wrong" });
    await button(page, /answered a read without asking a majority/).click();
    await panel.locator("[aria-current=true]", { hasText: "the broken rule" }).waitFor();
    await button(page, /had already been told/).press("Enter");
    await panel.locator("[aria-current=true]", { hasText: "had already been told" }).waitFor();
    await page.setViewportSize({ width: 390, height: 844 });
    const [stage, sentences] = [await page.locator(".stage").boundingBox(), await panel.boundingBox()];
    expect(sentences?.y).toBeGreaterThanOrEqual((stage?.y ?? 0) + (stage?.height ?? 0));
    await (await barrierFinder(page))("the explanation");
  });

  test("given a rule of Raft, then a switch shows its run with the rule broken and intact, also from its address", async () => {
    const page = await open("#play");
    const findBarriers = await barrierFinder(page);
    await button(page, "break a rule").click();
    await button(page, "A board votes only once in each term.").click();
    await page.locator("[data-machine=pi-2]").getByText("voted: pi-1, pi-3").waitFor();
    await page.locator(".verdict.invalid", { hasText: "A board votes only once in each term." }).waitFor();
    await findBarriers("the breach");
    for (const answer of ["at pi-1: done", "at pi-3: done", "Both lead in term 1"]) {
      await button(page, "What follows?").click();
      await page.getByRole("region", { name: "The rule" }).getByText(answer).waitFor();
    }
    await headline(page, "pi-2 gives you a wrong answer").waitFor();
    await button(page, "What went wrong?").click();
    await button(page, /although it had voted for pi-1/).waitFor();
    await findBarriers("a broken rule");
    await button(page, "Rule intact").click();
    await page.getByRole("heading", { name: "Valid so far" }).waitFor();
    await page.getByText("Only pi-1 is elected.").waitFor();
    await page.waitForURL(({ hash }) => hash.includes("timeOut") && !hash.includes("mutant"));
    await page.reload();
    await button(page, "Rule broken").press("Enter");
    await headline(page, "pi-2 gives you a wrong answer").waitFor();
  });
});
