import { describe, expect, it } from "vitest";
import type { Finding } from "./finding.ts";
import { checkAdapters, checkLeftoverCuts, checkLeftoverNamespaces, checkStaleBenches } from "./machine.ts";

describe("this machine", () => {
  it("given an adapter that brltty has taken, then the advice is to remove brltty", () => {
    expect(checkAdapters(["the CH340 at USB port 1-2"])).toMatchObject([
      { condition: "warning", advice: expect.stringContaining("apt remove brltty") },
    ]);
  });

  it("given remains of killed runs, then each is reported with advice", () => {
    const cuts = checkLeftoverCuts([
      { what: "the cable pi-1 of the bench rack", advice: '"npx adrift heal" does it now.' },
    ]);
    expect(cuts).toMatchObject([
      { condition: "wrong", what: expect.stringContaining("pi-1"), advice: expect.stringContaining("heal") },
    ]);
    const names = Array.from({ length: 7 }, (_, at) => `adrift-4711-x-${at}`);
    const namespaces = checkLeftoverNamespaces(names);
    expect(namespaces).toMatchObject([
      { condition: "warning", what: expect.stringMatching(/left 7 \(adrift-4711-x-0.*\.\.\.\)/) },
    ]);
    const benches = checkStaleBenches(["/tmp/adrift-a", "/tmp/adrift-b"]);
    expect(conditionsOf(benches)).toEqual(["warning", "warning"]);
  });

  it("given no remains, then all checks are ok", () => {
    const results = [checkLeftoverCuts([]), checkLeftoverNamespaces([]), checkStaleBenches([])];
    expect(conditionsOf(results.flat())).toEqual(["ok", "ok", "ok"]);
  });
});

function conditionsOf(findings: readonly Finding[]): readonly string[] {
  return findings.map(({ condition }) => condition);
}
