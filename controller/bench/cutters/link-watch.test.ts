import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { CutterFailure, type OpenCutter } from "./cutter.ts";
import { watchLinks } from "./link-watch.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const [cable] = parseBench("boards: 2", "table.yaml").cables;

/** Watches a cutter that reports `links` in order. `null` means that it does not answer. */
function watch(links: (boolean | null)[], changes: string[]) {
  const hasLink = (): Promise<boolean> => {
    const up = links.length > 1 ? links.shift() : links[0];
    return up === null || up === undefined ? Promise.reject(new CutterFailure("silence")) : Promise.resolve(up);
  };
  const cutter = { name: "managed", hasLink } as Partial<OpenCutter> as OpenCutter;
  if (cable === undefined) throw new Error("The bench has cables.");
  return watchLinks([{ cable, cutter }], (name, up) => changes.push(`${name} ${up ? "up" : "down"}`));
}

test("given a link that goes down and up, then each change is reported once, and the initial state is not", async () => {
  const changes: string[] = [];
  const end = watch([true, true, false, false, true], changes);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(changes).toEqual(["pi-1 down", "pi-1 up"]);
  end();
});

test("given a switch that sometimes does not answer, then only real changes are reported", async () => {
  const changes: string[] = [];
  const end = watch([true, null, null, true, null, false], changes);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(changes).toEqual(["pi-1 down"]);
  end();
});

test("given a watch that has ended, then no change is reported", async () => {
  const changes: string[] = [];
  const links = [true];
  const end = watch(links, changes);
  await vi.advanceTimersByTimeAsync(1_000);
  end();
  links[0] = false;
  await vi.advanceTimersByTimeAsync(1_000);
  expect(changes).toEqual([]);
});
