import { afterEach, expect, test, vi } from "vitest";
import { Engine } from "./engine.ts";
import { withExtras } from "./extras.ts";
import { Player } from "./player.ts";

afterEach(() => vi.unstubAllGlobals());

test("given a server that has ended, when a dialog needs another script, then the page says so, and shows no dialog", async () => {
  const script = { onerror: () => undefined };
  const head = { append: () => script.onerror() };
  vi.stubGlobal("document", { readyState: "complete", createElement: () => script, head });
  const worker = { addEventListener: () => undefined } as unknown as Worker;
  const player = new Player(new Engine(() => worker, expect.unreachable, expect.unreachable));
  player.ui.dialog("legend");
  await withExtras(player, expect.unreachable);
  expect(player.ui.hint.value).toBe("extras.js could not be loaded.");
  expect(player.ui.shownDialog.value).toBeNull();
});
