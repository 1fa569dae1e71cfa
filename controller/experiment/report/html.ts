/** Renders the report of a run as a single HTML page. */

import { shellWord } from "../../../device/printable.ts";
import { adriftElsewhere, asCalled, withoutFetching } from "../../base/invocation.ts";
import { count, grouped, seconds } from "../../base/words.ts";
import type { ConcludedRun } from "../analysis/conclude.ts";
import { replicationOf } from "../replication.ts";
import type { RunRecord, SimulatedRun } from "../run-result.ts";
import type { Block, Column } from "../services/findings.ts";
import { caveats } from "./caveats.ts";
import { contradictionSection } from "./contradiction.ts";
import { cutTable, type Table } from "./cut-table.ts";
import { explanationOf } from "./explanation/explanation.ts";
import { hardwareSentence, hardwareTable } from "./hardware-table.ts";
import { type Markup, markup, trusted } from "./markup.ts";
import { framePlace } from "./page-frame.ts";
import {
  expectationHtml,
  explanationHtml,
  factsHtml,
  figuresHtml,
  madeAt,
  type Row,
  reportPage,
  storyLineHtml,
} from "./report-html.ts";
import { sectionHtml } from "./section-html.ts";
import { storyOf } from "./story.ts";
import { leadersTable, timelineLegend, timelineSvg } from "./timeline-svg.ts";

/**
 * Renders the page. The same run gives the same page, except for its date, versions and folder.
 *
 * @param folder The name of the run's folder under `runs/`.
 */
export function renderReport(run: ConcludedRun, record: RunRecord, folder: string): string {
  const { judgement, experiment } = run;
  const content = markup`${facts(run, record)}
${explanationHtml(explanationOf(run))}
${expectations(run)}
${contradictionSection(run)}
${trusted(framePlace)}
<section class="still"><h2>Timeline</h2><div class="scrolled">${timelineSvg(run)}</div>${timelineLegend(run)}</section>
${cuts(run)}${hardware(run)}
${run.services.flatMap(({ sections }) => sections).map(sectionHtml)}
<div class="columns">
<section><h2>What happened</h2>${story(run)}</section>
<div>
<section><h2>Who led a majority</h2>${leadersTable(run.chronicle)}</section>
<section><h2>Figures</h2>${figures(run)}</section>
<section><h2>Run it again</h2>${again(record, folder)}</section>
</div>
</div>`;
  return reportPage(experiment.name, experiment.description, judgement.verdict, content);
}

function facts(concluded: ConcludedRun, record: RunRecord): Markup {
  const { experiment, bench, run } = concluded;
  const mutant = record.kind === "simulated" ? record.source.mutant : null;
  const ofKind: readonly Row[] =
    record.kind === "simulated"
      ? [
          ["virtual time", seconds(run.durationUs)],
          ["fingerprint", record.fingerprint],
        ]
      : [["real time", seconds(run.durationUs)]];
  const entries: readonly Row[] = [
    ["bench", record.bench],
    ["kind of bench", record.kind],
    ["seed", String(record.seed)],
    ...(replicationOf(experiment, bench) === "pull" ? [["replication", "pull"] as const] : []),
    ...(typeof mutant === "string" ? [["mutant", mutant] as const] : []),
    ...ofKind,
    madeAt(record.startedAt),
    ["by", `Adrift ${record.versions.adrift}, Node ${record.versions.node}`],
  ];
  const stopped = run.interrupted ? ["The run was stopped early, so this report is incomplete."] : [];
  return factsHtml(entries, [...stopped, ...caveats(concluded)]);
}

function expectations({ judgement }: ConcludedRun): Markup {
  const expected = judgement.expectations.map(({ expects, met, detail }) =>
    expectationHtml(met === null ? "open" : met ? "met" : "unmet", expects, detail),
  );
  const findings = judgement.findings.map(({ by, detail, atUs }) =>
    expectationHtml("unmet", by, atUs === null ? detail : `At ${seconds(atUs)}. ${detail}`),
  );
  return markup`<section><h2>Expected</h2><ul class="expectations">${expected}${findings}</ul></section>`;
}

/** Longer stories are cut; `events.jsonl` has everything. */
const storyLinesMax = 400;

function story(run: ConcludedRun): Markup {
  const lines = storyOf(run);
  const rest = lines.length - storyLinesMax;
  const more = rest > 0 ? markup`<p>... and ${count(rest, "more line")}; events.jsonl has everything.</p>` : null;
  return markup`<ol class="story">${lines.slice(0, storyLinesMax).map(storyLineHtml)}</ol>${more}`;
}

function figures({ check, run, history, longestStall, services }: ConcludedRun): Markup {
  const { statistics } = check;
  const faults = Object.entries(run.faults).map(([kind, times]) => [`fault: ${kind}`, grouped(times)] as const);
  return figuresHtml([
    ...services.flatMap(({ figures = [] }) => figures.map(({ label, text }): Row => [label, text])),
    ["operations", grouped(history.operations.length)],
    ["ok", grouped(statistics.ok)],
    ["failed", grouped(statistics.fail)],
    ["of unknown outcome", grouped(statistics.info)],
    [
      "longest time without an answer",
      longestStall === null ? "none" : seconds(longestStall.toUs - longestStall.fromUs),
    ],
    ["elections", grouped(run.elections)],
    ...(run.kind === "simulated" ? networkFigures(run) : []),
    ...faults,
  ]);
}

function networkFigures({ network }: SimulatedRun): readonly Row[] {
  const lost = Object.values(network.lost).reduce((sum, each) => sum + each, 0);
  return [
    ["messages published", grouped(network.published)],
    ["messages delivered", grouped(network.delivered)],
    ["messages lost", grouped(lost)],
    ["messages late or held back", grouped(network.late + network.delayed)],
    ["messages duplicated", grouped(network.duplicated)],
    ["connections timed out", grouped(network.endpointTimeouts + network.brokerTimeouts)],
  ];
}

function cuts({ cuts }: ConcludedRun): Markup | null {
  return cuts.length === 0 ? null : sectionHtml({ title: "Cuts", blocks: [table(cutTable(cuts))] });
}

function hardware({ waits }: ConcludedRun): Markup | null {
  if (waits.length === 0) return null;
  const blocks: readonly Block[] = [{ kind: "text", text: hardwareSentence(waits) }, table(hardwareTable(waits))];
  return sectionHtml({ title: "The hardware's time and Raft's", blocks });
}

function table({ headings, rows }: Table): Block {
  const columns = headings.map(
    (heading, at): Column => (at === 0 ? { heading: "what" } : { heading, style: "number" }),
  );
  return { kind: "table", columns, rows };
}

function again(record: RunRecord, folder: string): Markup {
  const typed = shellWord(`runs/${folder}`);
  const check = markup`<p>Check whether the clients' history is linearizable:</p><pre class="command">${adriftElsewhere} check ${typed}/history.jsonl</pre>`;
  const option = record.replication === undefined ? "" : ` --replication ${record.replication}`;
  if (record.kind !== "simulated") {
    const files = `adrift run ${typed}/experiment.yaml --bench ${record.kind}:${typed}/bench.yaml${option}`;
    // A rack's keys are stored next to the original bench file.
    const command = record.kind === "rack" ? record.commandLine : files;
    return markup`<p>Repeat the experiment; in real time, no two runs are the same:</p><pre class="command">${withoutFetching(asCalled(command))}</pre>
${check}`;
  }
  const { source, seed } = record;
  const fuzz =
    source.kind === "fuzz"
      ? markup`<p>The seed with all its faults:</p><pre class="command">${adriftElsewhere} fuzz --seeds 1 --from ${seed}${source.mutant === null ? null : ` --mutant ${source.mutant}`}${option}</pre>`
      : null;
  return markup`<p>Replay this run and compare it byte for byte:</p><pre class="command">${adriftElsewhere} replay ${typed}</pre>
${fuzz}${check}`;
}
