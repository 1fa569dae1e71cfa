import { describe, expect, test } from "vitest";
import { storyLink } from "../../controller/page/links.ts";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { usePage } from "./page.fixture.ts";
import { walk } from "./story-walk.ts";

const phone = { viewport: { width: 390, height: 844 }, reducedMotion: "reduce" } as const;

/** Lists the labels that are wider than their cell, their box or their board. */
const findOverlaps = `(() => {
  const cells = [...document.querySelectorAll(".service :is(.replicas :is(th, td), .record, .counter li)")]
    .filter((each) => each.scrollWidth > each.clientWidth + 1);
  const boards = [...document.querySelectorAll(".board")].filter((board) => {
    const [text, plug] = [".name", ".plug"].map((part) => board.querySelector(part).getBoundingClientRect());
    return text.right > plug.left;
  });
  return [...cells, ...boards].map((each) => each.dataset.offset ?? each.textContent);
})()`;

describe.skipIf(lacksBrowser)("the services on the page", () => {
  const site = usePage();
  const open = (place: string) => site.open(place, phone);

  test.each([
    ["log-acks-one", 8.5, "partition leader"],
    ["cache-best-effort", 7, "cache leader"],
  ])("given %s after a loss, then the verdict names it, and the boards their roles", async (name, at, leader) => {
    const page = await open(`#five-boards/${name}?seed=1&at=${at}`);
    await page.getByRole("heading", { name: /^\d+ lost, as this setting allows$/ }).waitFor();
    await button(page, /^pi-\d former leader; in Raft, it asks in vain/).waitFor();
    await button(page, new RegExp(`^pi-\\d ${leader};`)).waitFor();
    await page.getByText("The whole run, up to").click();
    expect(await page.evaluate(findOverlaps)).toEqual([]);
    await (await barrierFinder(page))(name);
  });

  test.each(["lock", "cache", "acks"] as const)("on a phone, no label of the story %s overlaps another", async (id) => {
    const page = await open(storyLink(id));
    await walk(page, id, async ({ step }) => {
      expect.soft(await page.evaluate(findOverlaps), `step ${step}`).toEqual([]);
      expect(await page.locator("main").innerText()).not.toMatch(/asks in vain|follows pi|\d{6}/);
    });
  });
});
