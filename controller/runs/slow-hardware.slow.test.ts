import { readFileSync } from "node:fs";
import { describe, expect, inject, it } from "vitest";
import { type Bench, parseBench } from "../../hardware/bench.ts";
import { builtInExperiment, builtInExperimentNames } from "../base/built-in.ts";
import { painter } from "../base/paint.ts";
import { simulateAndConclude } from "../experiment/analysis/whole-run.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import { problems, settingsProblem } from "../experiment/feasibility/problems.ts";
import type { Experiment } from "../experiment/model.ts";
import { renderReport } from "../experiment/report/html.ts";
import { runText } from "../experiment/report/run-text.ts";
import { verdictDocument } from "../experiment/report/verdict-document.ts";

function rack(name: string, delays = "realistic"): Bench {
  const text = readFileSync(new URL(`../../hardware/benches/${name}.yaml`, import.meta.url), "utf8");
  return parseBench(`${text}delays: ${delays}\n`, `${name}.yaml`);
}

function builtIn(name: string): Experiment {
  return parseExperiment(builtInExperiment(name)?.text ?? "", `${name}.yaml`);
}

function run(experiment: Experiment, bench: Bench, seed = 1) {
  return simulateAndConclude(experiment, bench, { seed });
}

describe("a simulated bench with realistic delays", () => {
  const isThorough = inject("isThorough");
  const seeds = isThorough ? [1, 2, 3] : [1];
  const racks = ["rack-switch", "rack-trunks"].map((name) => rack(name));
  const names = isThorough ? builtInExperimentNames() : ["cut-leader", "flapping-cable", "power-cut-all"];
  const cases = names.flatMap((name) => {
    const experiment = builtIn(name);
    if (settingsProblem(experiment, "rack") !== null) return [];
    const bench = racks.find((each) => problems(experiment, each, "rack").length === 0);
    return bench === undefined ? [] : [{ name, on: bench.name, experiment, bench }];
  });

  it.each(cases)("given $name on $on, then the run is valid", ({ experiment, bench }) => {
    for (const seed of seeds) {
      const { verdict, expectations, findings } = run(experiment, bench, seed).judgement;
      const unmet = expectations.filter(({ met }) => met !== true);
      expect({ seed, verdict, unmet, findings }).toEqual({ seed, verdict: "valid", unmet: [], findings: [] });
    }
  });

  const powerCut = parseExperiment(
    "duration: 9s\nfaults: [{ fault: power-cut, target: all, at: 3s, for: 1s }]\nexpect: [leader within 4s of heal]",
    "tried.yaml",
  );

  it("then all reports show the time of the boot apart from the time of the election", () => {
    const concluded = run(powerCut, rack("rack-switch", "{ switchingMs: 0 }"));
    const document = verdictDocument(concluded);
    expect(document.hardware).toMatchObject({
      tookUs: 25_000_000,
      waits: [{ step: "end", fault: "power-cut", commandedUs: 4_000_000, readyUs: 29_000_000 }],
      failure: null,
    });
    expect(document.hardware?.waits[0]?.ledUs).toBeGreaterThan(29_000_000);
    const text = runText(concluded, { columns: 120, paint: painter(false), linesMax: 99 });
    expect(text).toMatch(/end of no power: 5 of them +4\.00 s +\+ 25\.00 s +\+ [0-3]\.\d\d s/);
    expect(text).toContain("The schedule waits 25.00 s for pi-1, pi-2, pi-3, pi-4 and pi-5 to boot.");
    const files = { experiment: "tried", bench: "rack", experimentFile: "tried.yaml", benchFile: "rack.yaml" };
    const made = { startedAt: "2026-01-01T00:00", commandLine: "", versions: { adrift: "0", node: "20" } };
    const source = { kind: "experiment" } as const;
    const record = { ...concluded.run, ...files, ...made, format: 1, seed: 1, source, virtualUs: 0 } as const;
    const page = renderReport(concluded, record, "tried");
    expect(page).toContain('<td class="number">+ <no-break>25.00 s</no-break></td>');
  });

  it("then a seed determines the run", () => {
    const bench = rack("rack-switch", "{ bootMs: 2000 }");
    expect(run(powerCut, bench).run.fingerprint).toBe(run(powerCut, bench).run.fingerprint);
  });

  it("given delays of no length, then the run is the one without delays", () => {
    const instant = run(powerCut, rack("rack-switch", "{ bootMs: 0, linkMs: 0, switchingMs: 0 }"));
    expect(verdictDocument(instant)).toEqual(verdictDocument(run(powerCut, rack("rack-switch", "none"))));
  });

  it("given a cutter that times out, then the run is unknown, and names it", () => {
    const concluded = run(builtIn("cut-leader"), rack("rack-switch", "{ timeoutPercent: 100 }"));
    expect(verdictDocument(concluded)).toMatchObject({
      verdict: "unknown",
      faults: {},
      interrupted: true,
      hardware: { failure: { device: "ports", commandedUs: 5_000_000 } },
      caveats: [expect.stringMatching(/^The cutter ports did not cut the cable pi-\d: no answer within 5 s\.$/)],
    });
  });
});
