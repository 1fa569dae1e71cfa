import { expect, test } from "vitest";
import { simServices } from "../../sim/services/services.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import { formatExperiment } from "../experiment/file/format.ts";
import { drawScenario } from "../experiment/fuzz/scenario.ts";
import type { Experiment } from "../experiment/model.ts";
import { isRoleName } from "../experiment/services/services.ts";
import { writtenExperiment } from "./drawn-run.ts";

function rolesIn({ faults }: Experiment): readonly string[] {
  return faults.flatMap(({ fault }) => ("target" in fault && isRoleName(fault.target.kind) ? [fault.target.kind] : []));
}

test("the file of a seed keeps the targets of its service", () => {
  const aimed = new Set<string>();
  for (let seed = 1; seed <= 80; seed += 1) {
    const scenario = drawScenario(seed);
    if (scenario.service?.leader === undefined) continue;
    const again = parseExperiment(formatExperiment(writtenExperiment(scenario)), "experiment.yaml");
    expect(rolesIn(again)).toEqual(rolesIn(scenario.experiment));
    expect(again.workload.kind).toBe(scenario.service.name);
    if (rolesIn(again).length > 0) aimed.add(scenario.service.name);
  }
  expect([...aimed].sort()).toEqual(simServices.slice(1).map(({ name }) => name));
});
