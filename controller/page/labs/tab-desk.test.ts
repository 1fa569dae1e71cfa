import { afterEach, expect, test, vi } from "vitest";
import { readTabLabs } from "../lab-files.ts";
import { TabDesk } from "./tab-desk.ts";

afterEach(() => vi.unstubAllGlobals());

test("given storage that was full for a while, then the latest code counts", () => {
  const kept = new Map<string, string>();
  let isFull = true;
  vi.stubGlobal("localStorage", {
    getItem: (key: string) => kept.get(key) ?? null,
    setItem(key: string, text: string) {
      if (isFull) throw new Error("The quota has been exceeded.");
      kept.set(key, text);
    },
  });
  const [lab = expect.unreachable()] = readTabLabs();
  const desk = new TabDesk(lab, { bundle: expect.unreachable });
  desk.replace("first", "edit");
  expect(desk.source).toBe("first");
  isFull = false;
  desk.replace("second", "edit");
  expect(desk.source).toBe("second");
});

test("lab 23 has the code of lab 19 until the learner changes it, and never changes that", () => {
  const kept = new Map<string, string>();
  vi.stubGlobal("localStorage", { getItem: (key: string) => kept.get(key) ?? null, setItem: kept.set.bind(kept) });
  const [earlier, later] = readTabLabs()
    .filter(({ file }) => file === "raft.ts")
    .map((lab) => new TabDesk(lab, { bundle: expect.unreachable }));
  expect(later.source).toBe(earlier.source);
  earlier.replace("my Raft", "edit");
  expect(later.follow()).toBe(true);
  later.replace(`${later.source} with snapshots`, "edit");
  earlier.replace(`${earlier.source} again`, "edit");
  expect([earlier.source, later.source]).toEqual(["my Raft again", "my Raft with snapshots"]);
});
