import { afterEach, expect, test, vi } from "vitest";
import { createRandom } from "../../../../device/random.ts";
import { keep } from "../../tab/progress.ts";
import { TabDesk } from "../tab-desk.ts";
import { CodeWriter } from "./code-writer.ts";

afterEach(() => vi.unstubAllGlobals());

const lab = { name: "14-tell-everybody", start: "top\nbottom\n" };

type Write = { storage: object; key: string; text: string };

/** A tab with a cache of the storage. As in Chromium, it ignores others' writes until its own have come back. */
function openTab(writes: Write[]) {
  const cache = new Map<string, string>();
  const storage = {
    getItem: (key: string) => cache.get(key) ?? null,
    setItem(key: string, text: string) {
      cache.set(key, text);
      writes.push({ storage, key, text });
    },
  };
  const enter = () => vi.stubGlobal("localStorage", storage);
  enter();
  const writer = new CodeWriter();
  const desk = new TabDesk(lab, {}, writer);
  let [received, shown] = [0, desk.source];
  return {
    lines: () => shown.match(/.+\n/g).toSorted(),
    isBehind: () => received < writes.length,
    type(edit: (text: string) => string) {
      enter();
      shown = edit(shown);
      desk.replace(shown, "edit");
      if (desk.follow()) shown = desk.source;
    },
    writeOtherField(instruction: number) {
      enter();
      keep(`lab ${lab.name}`, { instruction });
    },
    /** The cache changes before the event is handled. */
    receive() {
      const write = writes[received];
      if (write === undefined) return;
      received += 1;
      if (!writes.slice(received).some((later) => later.storage === storage)) cache.set(write.key, write.text);
    },
    handleEvent() {
      enter();
      writer.restore();
      if (desk.follow()) shown = desk.source;
    },
  };
}

test("given tabs that see each other's writes late, then both end with every line that either has typed", () => {
  for (let seed = 1; seed <= 500; seed += 1) {
    const random = createRandom(seed);
    const writes: Write[] = [];
    const tabs = [openTab(writes), openTab(writes)];
    const lines = ["top\n", "bottom\n"];
    // A learner types in one tab, and then in the other.
    for (const [at, typing] of tabs.entries()) {
      for (let step = 0; step < 8; step += 1) {
        const tab = random.pick(tabs);
        const line = `${"AB"[at]}${step};\n`;
        const type = () => {
          lines.push(line);
          typing.type((text) => (at === 0 ? line + text : text + line));
        };
        random.pick([type, tab.receive, tab.receive, tab.handleEvent, () => tab.writeOtherField(step)])();
      }
    }
    for (let round = 0; round === 0 || tabs.some((tab) => tab.isBehind()); round += 1) {
      expect(round, `seed ${seed}`).toBeLessThan(100);
      for (const tab of tabs) {
        tab.receive();
        tab.handleEvent();
      }
    }
    for (const tab of tabs) expect(tab.lines(), `seed ${seed}`).toEqual(lines.toSorted());
  }
});
