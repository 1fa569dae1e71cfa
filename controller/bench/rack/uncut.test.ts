import { expect, test } from "vitest";
import type { Cable } from "../../../hardware/bench.ts";
import { CutterFailure } from "../cutters/cutter.ts";
import { uncutCables } from "./uncut.ts";

/** Never aborted. */
const { signal } = new AbortController();

const cable: Cable = {
  name: "uplink",
  ends: [
    { node: "pi-1", port: "eth0" },
    { node: "switch", port: "1" },
  ],
  cutter: { name: "virtual", channel: null },
  speedMbps: 100,
};

test("given a cable without a cutter, then it stays whole, and the error for a cut says what to add", async () => {
  const uncut = uncutCables();
  await uncut.heal(cable, signal);
  expect(await uncut.read(cable, signal)).toBe("whole");
  await expect(uncut.cut(cable, "both", 1_000, signal)).rejects.toThrow(CutterFailure);
  await expect(uncut.cut(cable, "both", 1_000, signal)).rejects.toThrow(/The cable uplink .* "cutter: hand"/);
  expect(await uncut.read(cable, signal)).toBe("whole");
});
