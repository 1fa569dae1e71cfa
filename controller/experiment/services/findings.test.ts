import { describe, expect, it } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { painter } from "../../base/paint.ts";
import { Chronicler } from "../analysis/chronicler.ts";
import { concludeRun } from "../analysis/conclude.ts";
import { parseExperiment } from "../experiment.ts";
import { runText } from "../report/run-text.ts";
import { sectionHtml } from "../report/section-html.ts";
import { timelineSvg } from "../report/timeline-svg.ts";
import { simulate } from "../simulate.ts";
import { coordination } from "./coordination/service.ts";
import type { Findings } from "./findings.ts";
import type { Service } from "./service.ts";
import { services } from "./services.ts";

const hostile = "<b>";
const span = { fromUs: 0, toUs: 2_000_000, label: "pi-2", tooltip: hostile, status: "", board: "pi-2" };
const findings: Findings = {
  promises: { linearizable: { outcome: "broken", detail: "A record is missing." } },
  story: [{ atUs: 500_000, kind: "clients", text: "a record is lost." }],
  lanes: [{ name: "partition", spans: [{ ...span, whenCut: "It leads the partition." }] }],
  sections: [],
};

it("no two services share a kind of event", () => {
  const kinds = services.flatMap(({ eventKinds }) => eventKinds);
  expect(kinds).toEqual([...new Set(kinds)]);
});

describe("the findings of a further service", () => {
  it("decide the verdict, and appear in the story and on both timelines", () => {
    const further: Service = { ...coordination, name: "further", eventKinds: [], analyse: () => findings };
    const experiment = parseExperiment(
      "duration: 2s\nfaults: [{ fault: cut, target: pi-2, at: 1s, for: 0.5s }]",
      "a.yaml",
    );
    const bench = parseBench("boards: 3", "bench.yaml");
    const chronicler = new Chronicler(bench, [...services, further]);
    const run = simulate(experiment, bench, { seed: 1, onEvent: (event) => chronicler.add(event) });
    const concluded = concludeRun(experiment, bench, run, chronicler);
    const text = runText(concluded, { columns: 120, paint: painter(false), linesMax: 100 });
    expect(concluded.judgement.verdict).toBe("invalid");
    expect(text).toMatch(/\npartition {2}pi-2─+\nanswers {4}/);
    expect(text).toMatch(/A record is lost\..*It leads the partition\..*✗ linearizable +A record is missing\./s);
    expect(timelineSvg(concluded).text).toMatch(/>partition<\/text><g><title>&lt;b&gt;</);
  });

  it("remain text in every part of a section", () => {
    const { text } = sectionHtml({
      title: hostile,
      blocks: [
        { kind: "text", text: hostile },
        { kind: "table", columns: [{ heading: hostile }, { heading: "", style: "code" }], rows: [[hostile, hostile]] },
        { kind: "list", items: [{ code: hostile, text: hostile }] },
      ],
    });
    expect(text.match(/&lt;b&gt;/g)).toHaveLength(7);
  });
});
