import * as fc from "fast-check";
import { expect, inject, test } from "vitest";
import { histories, play } from "./mistakes.fixture.ts";
import { RackModel } from "./rack-model.fixture.ts";

test("after any mistakes, an adoption stops no cluster that has a quorum, and loses no write that its plan does not name", async () => {
  await fc.assert(
    fc.property(histories, (history) => play(new RackModel(), history)),
    { numRuns: inject("isThorough") ? 3_000 : 200 },
  );
});

test("given a copy of a card whose original is off, then the plan names the records that the copy may lack", () => {
  const rack = new RackModel();
  play(rack, [3, [{ mistake: "copyCard", pick: 0, variant: false, command: "none", options: [] }]]);
  const [original, , , copy] = rack.pis;
  rack.switchOff(original);
  expect(rack.plan([copy]).losses).toEqual([
    "If the card of pi-1 is a copy, start the original instead. A copy lacks the later records of topic pi-1 (partition 0).",
  ]);
});

test("given a plan that cannot read the identity of a board that has only run alone, then that property fails", () => {
  class BlindRack extends RackModel {
    override observe(machines) {
      const isAlone = (pi) => this.clusterOf(pi)?.voters.length === 1;
      return super.observe(machines.map((pi) => (isAlone(pi) ? { ...pi, founding: null, hasEntries: false } : pi)));
    }
  }
  const incident = { pick: null, variant: false, command: "none", options: [] };
  const history = [
    3,
    [
      { ...incident, mistake: "missKeys" },
      { ...incident, mistake: "recoverAlone", command: "adopt", options: ["newKeys"] },
    ],
  ];
  play(new RackModel(), history);
  expect(() => play(new BlindRack(), history)).toThrow("had a quorum, and has stopped");
});
