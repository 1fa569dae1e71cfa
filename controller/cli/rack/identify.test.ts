import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { usePatientClock } from "../../../device/mqtt/patient-clock.fixture.ts";
import { startStandIns } from "../../../test/client/stand-in.fixture.ts";
import { createTestShell, type TestShell } from "../../base/shell.fixture.ts";

usePatientClock();

let shell: TestShell;
let bench: Awaited<ReturnType<typeof startStandIns>>;

beforeAll(async () => {
  shell = createTestShell();
  bench = await startStandIns(["pi-1"]);
});
afterAll(async () => {
  await bench?.close();
  shell?.remove();
});

async function identify(board: string, ...more: readonly string[]): Promise<string> {
  const [url = ""] = bench.urls;
  const where = ["--broker", url, "--cluster", bench.cluster];
  const { status, out, err } = await shell.adrift(["identify", board, ...where, ...more]);
  return `${status} ${out}${err}`.trimEnd();
}

describe("adrift identify", () => {
  it("given a board with an LED, then it prints for how long it blinks", async () => {
    expect(await identify("pi-1")).toBe("0 pi-1 blinks for 10 s");
    expect(await identify("pi-1", "--for", "500ms", "--json")).toBe('0 {"board":"pi-1","blinksForMs":500}');
  });

  it("given a missing board, then it fails within the timeout", async () => {
    expect(await identify("pi-9", "--timeout", "500ms")).toMatch(
      /^1 identify of pi-9 failed: pi-9 did not answer within 500 ms\. Check /,
    );
  });

  it.each(["0s", "1h", "long"])("given %s as a time, then it is rejected", async (time) => {
    expect(await identify("pi-1", "--for", time)).toMatch(/^64 .*must be a time/);
  });
});
