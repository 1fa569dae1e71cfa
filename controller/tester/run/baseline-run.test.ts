import { expect, test } from "vitest";
import { withCheckedOutages } from "./baseline-run.ts";

const outage = { kind: "put", nodes: 1, steadyNodes: 1, serving: [], failures: [] };
const result = { recovery: { ofModel: { nodes: ["n0"], outages: [outage] } } };
const settings = { durationUs: 1_000_000, workload: {} };

test.each([
  ["ends", { interrupted: false }, 1],
  ["is interrupted", { interrupted: true }, 0],
  ["is abandoned", { interrupted: false, doubts: [{ voidsRun: true }] }, 0],
])(
  "given a run without faults that %s, then an outage counts only if that run was whole",
  async (_, calm, steadyNodes) => {
    const checked = await withCheckedOutages(result, settings, async () => ({ calls: [], ...calm }));
    expect(checked.recovery.ofModel.outages).toEqual([{ ...outage, steadyNodes }]);
  },
);
