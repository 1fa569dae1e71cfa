import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { findOfferedBench, offerBench } from "./offer.ts";
import type { PanelBench } from "./panel-bench.ts";

/** Never aborted. */
const { signal } = new AbortController();
let folder = "";

beforeEach(() => {
  folder = temporaryFolder();
  vi.stubEnv("XDG_STATE_HOME", folder);
  return () => {
    vi.unstubAllEnvs();
  };
});

async function offer() {
  const released = new AbortController();
  const bench: PanelBench = {
    bench: parseBench("boards: 1", "bench.yaml"),
    read: () => Promise.resolve({ signals: ["leader"], cut: [], answers: 7 }),
    cut: (cable) => Promise.reject(new Error(`The relay of ${cable} is stuck.`)),
    heal: () => Promise.resolve(),
    setLoss: () => Promise.resolve(),
    release: () => Promise.resolve(released.abort()),
  };
  const offered = await offerBench(folder, "rack");
  onTestFinished(offered.close);
  offered.serve(bench);
  return { ...offered, released: new Promise((resolve) => released.signal.addEventListener("abort", resolve)) };
}

describe("a bench that another command offers", () => {
  it("passes on readings and failures, and is gone after its end", async () => {
    const { close } = await offer();
    const bench = await (await findOfferedBench(folder, signal))?.open();
    expect(await bench?.read()).toEqual({ signals: ["leader"], cut: [], answers: 7 });
    await expect(bench?.cut("pi-1")).rejects.toThrow("The relay of pi-1 is stuck.");
    await close();
    await expect(bench?.read()).rejects.toThrow("The bench has ended.");
    expect(await findOfferedBench(folder, signal)).toBeNull();
  });

  it("accepts one panel at a time, and ends its cuts with its connection", async () => {
    const { released } = await offer();
    const [first, second] = [await findOfferedBench(folder, signal), await findOfferedBench(folder, signal)];
    await first?.open();
    await expect(second?.open()).rejects.toThrow("Another panel drives this bench.");
    first?.close();
    await released;
    expect((await second?.open())?.bench.name).toBe("bench");
  });
});
