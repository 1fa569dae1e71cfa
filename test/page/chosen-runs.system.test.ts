import { describe, expect, test } from "vitest";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { usePage } from "./page.fixture.ts";

const viewport = { width: 390, height: 844 };

describe.skipIf(lacksBrowser)("exercises with settings, by keyboard on a phone's screen", () => {
  const { open } = usePage();

  test("timeouts stay for comparison, and one of each kind finishes the step", async () => {
    const page = await open("#try/timeout", { viewport });
    for (const timeout of ["300", "600"]) {
      await page.getByText("find a timeout with false suspicions").waitFor();
      await button(page, timeout).press("Enter");
      // This skips to the end. If the run is over already, it plays again.
      await page.locator(".step-frame > nav .quiet").press("Enter");
      await page.getByRole("cell", { name: timeout }).waitFor();
    }
    await page.getByText("✓ Done").waitFor();
    expect((await page.locator("main td").allInnerTexts()).join(" ")).toBe("? 2 ? 0 ? ? 300 ? 600 ?");
    await (await barrierFinder(page))("timeouts");
    await page.reload();
    await page.getByText("✓ Done").waitFor();
  });

  test("only right predictions of a read count", async () => {
    const page = await open("#try/quorums", { viewport, reducedMotion: "reduce" });
    await button(page, "new").press("Enter");
    await button(page, "old").press("Enter");
    await page.getByText("No, the result is “old”.").waitFor();
    await page.getByText("still to predict: new, old, no answer").waitFor();
    for (const outcome of ["old", "new", "no answer"]) {
      await page.getByLabel("Read: R").press("ArrowDown");
      await button(page, outcome).press("Enter");
      await page.getByText(`Right: “${outcome}”.`).waitFor();
    }
    await page.getByText("✓ Done").waitFor();
    await (await barrierFinder(page))("quorums");
  });
});
