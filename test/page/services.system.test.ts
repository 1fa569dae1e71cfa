import { describe, expect, test } from "vitest";
import { storyLink } from "../../controller/page/links.ts";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { usePage } from "./page.fixture.ts";
import { walk } from "./story-walk.ts";
import { findTextFlaws, recordCanvasTexts } from "./text-flaws.ts";

const phone = { viewport: { width: 390, height: 844 }, reducedMotion: "reduce" } as const;

describe.skipIf(lacksBrowser)("the services on the page", () => {
  const site = usePage();
  const open = (place: string) => site.open(place, phone);

  test.each([
    ["log-acks-one", 8.5, "partition leader"],
    ["cache-best-effort", 7, "cache leader"],
  ])("given %s after a loss, then the verdict names it, and the boards their roles", async (name, at, leader) => {
    const page = await open("about:blank");
    await recordCanvasTexts(page);
    await page.goto(site.addressOf(`#five-boards/${name}?seed=1&at=${at}`));
    await page.getByRole("heading", { name: /^\d+ lost, as this setting allows$/ }).waitFor();
    await button(page, /^pi-\d former leader; in Raft, it asks in vain/).waitFor();
    await button(page, new RegExp(`^pi-\\d ${leader};`)).waitFor();
    await page.getByText(/^(\d+ extra records?|\d+ lost in all)$/).waitFor();
    expect(await findTextFlaws(page, true)).toEqual([]);
    await button(page, "details").click();
    await page.getByText("The whole run, up to").click();
    await (await barrierFinder(page))(name);
    await page.getByLabel("Service to show").selectOption("Raft");
    await page.locator(".panel .dial").first().waitFor();
  });

  test.each([
    ["lock", 10, ["write 3token 4", "refusedold token", "number: 4"]],
    ["cache", 10, [/(count: 13.*){3}/]],
    ["acks", 6, ["stored at 5", "high watermark 5"]],
  ] as const)(
    "the story %s has the service in the cluster view, with the right numbers in step %i",
    async (id, decisive, words) => {
      const page = await open(storyLink(id));
      await walk(page, id, async ({ step, phase }) => {
        expect(await page.locator("main").innerText()).not.toMatch(/asks in vain|follows pi|\d{6}/);
        if (step !== decisive || phase !== "done") return;
        for (const hasText of words) await page.locator(".cluster-view", { hasText }).waitFor();
      });
    },
  );
});
