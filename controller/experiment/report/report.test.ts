import { describe, expect, it } from "vitest";
import { parseBench } from "../../../hardware/bench.ts";
import { lawful } from "../../../sim/laws.ts";
import { mutantNamed } from "../../../sim/mutants.ts";
import { builtInBench, builtInExperiment } from "../../base/built-in.ts";
import { painter } from "../../base/paint.ts";
import { noOutcome } from "../../runs/stored-run.ts";
import type { ConcludedRun } from "../analysis/conclude.ts";
import { simulateAndConclude } from "../analysis/whole-run.ts";
import { parseExperiment } from "../experiment.ts";
import type { RunRecord } from "../run-result.ts";
import type { SimulationSettings } from "../session.ts";
import { boardStoryOf } from "./board-story.ts";
import { renderReport } from "./html.ts";
import { drawLanes } from "./lanes.ts";
import { markup, trusted } from "./markup.ts";
import { withoutUnbroken } from "./report.fixture.ts";
import { runText } from "./run-text.ts";
import { storyOf } from "./story.ts";
import { wrapped } from "./text.ts";

const report: typeof renderReport = (...given) => withoutUnbroken(renderReport(...given));

const plain = painter(false);

function concluded(
  text: string,
  bench = "boards: 3",
  more: Pick<SimulationSettings, "laws" | "showsDamage"> = {},
): ConcludedRun {
  const experiment = parseExperiment(text, "tried.yaml");
  const parsed = parseBench(bench, "bench.yaml");
  return simulateAndConclude(experiment, parsed, { seed: 1, ...more });
}

const cut = concluded("duration: 6s\nfaults:\n  - { fault: cut, target: leader, at: 2s, for: 2s }\n");

const record: RunRecord = {
  format: 1,
  kind: "simulated",
  source: { kind: "experiment" },
  experiment: "tried",
  bench: "bench",
  experimentFile: "tried.yaml",
  benchFile: "bench.yaml",
  seed: 1,
  fingerprint: "0",
  virtualUs: 1,
  events: 1,
  interrupted: false,
  startedAt: "2026-01-02T03:04:05.000Z",
  commandLine: "adrift run tried.yaml",
  versions: { adrift: "0.1.0", node: "v20" },
};

describe("lanes", () => {
  it("given a cut leader, then its lane shows that it only believes to lead, and another lane shows the next leader", () => {
    const lanes = drawLanes(cut, 80, plain);
    const former = lanes.find((lane) => lane.includes("▒"));
    expect(former).toMatch(/^pi-\d .*█▒+╌+/);
    expect(lanes.filter((lane) => /^pi-\d.*█{5,}/.test(lane))).toHaveLength(2);
    expect(lanes[0]).toMatch(/^ +├─cut pi-\d─+┤$/);
    expect(lanes.find((lane) => lane.startsWith("answers"))).toMatch(/[▁-█] +[▁-█]/);
  });

  it.each([60, 80, 200])("given %i columns, then no line is longer", (columns) => {
    const lanes = drawLanes(cut, columns, plain).slice(0, -1);
    expect(lanes.filter((line) => line.length > columns)).toEqual([]);
  });
});

describe("the story", () => {
  it("given a power cut of all boards, then simultaneous events of several boards share a sentence", () => {
    const run = concluded("duration: 8s\nfaults:\n  - { fault: power-cut, target: all, at: 2s, for: 1s }\n");
    const story = storyOf(run).map(({ text }) => text);
    expect(story).toContain("pi-1, pi-2 and pi-3 lose their power, and what was not flushed.");
    expect(story).toContain("pi-1, pi-2 and pi-3 start again.");
    expect(story.filter((line) => line.includes("caught up")).length).toBeLessThanOrEqual(1);
  });

  it("given no answers until the end of the run, then the story does not claim any", () => {
    const experiment = "duration: 4s\nfaults:\n  - { fault: power-cut, target: all, at: 10ms, for: 3s }\n";
    const served = concluded(experiment);
    const inVain = { ...served, stalls: served.stalls.map((stall) => ({ ...stall, answered: false })) };
    const linesOf = (each: ConcludedRun) => storyOf(each).flatMap(({ kind, text }) => (kind === "clients" ? text : []));
    expect(linesOf(served)).toEqual([expect.stringMatching(/^Clients get answers/)]);
    expect(linesOf(inVain)).toEqual([
      expect.stringMatching(/^Clients get no more answers: \d+ operations waited in vain, for \d/),
    ]);
  });

  it("given short waits soon after an outage, then they belong to it, and a later one has its own line", () => {
    const stall = (fromMs: number, toMs: number) => ({
      fromUs: fromMs * 1_000,
      toUs: toMs * 1_000,
      answered: true,
      operations: 2,
      longestUs: 1,
    });
    const stalls = [stall(1_000, 3_000), stall(3_200, 3_500), stall(4_000, 4_300), stall(5_500, 5_800)];
    const times = storyOf({ ...cut, stalls }).flatMap(({ kind, atUs }) => (kind === "clients" ? atUs / 1_000 : []));
    expect(times).toEqual([3_000, 5_800]);
  });

  it("given an election that is open when the run ends, then it does not count as lost", () => {
    const role = (board: string, role: "candidate" | "follower", term: number) =>
      ({ atUs: term, board, event: { type: "role", role, term, reason: "a reason" } }) as const;
    const boardEvents = [role("pi-1", "candidate", 5), role("pi-1", "follower", 6), role("pi-2", "candidate", 7)];
    expect(boardStoryOf({ ...cut.chronicle, boardEvents }, "push").map(({ text }) => text)).toEqual([
      "pi-1 asks for votes in term 5, but does not win.",
      "pi-2 asks for votes in term 7.",
    ]);
  });

  it("given a replaced board, then it starts over as a learner and becomes a voter again", () => {
    const run = concluded(
      "duration: 8s\nfaults:\n  - { fault: replace, target: a follower, at: 2s, for: 1s }\n",
      "boards: 5",
    );
    const story = storyOf(run)
      .map(({ text }) => text)
      .join("\n");
    expect(story).toMatch(
      /starts over with an empty log, under a new identity\.\n(.*\n)*.* are voters; pi-\d\.\w+ is a learner\.\n(.*\n)*.*pi-\d\.\w+.* are voters\./,
    );
  });
});

describe("given a run in which a client observed a wrong answer", () => {
  const { name, text } = builtInExperiment("trunk-split") ?? { name: "", text: "" };
  const wrong = concluded(text, builtInBench("two-switches")?.text, {
    laws: mutantNamed("takes-half-for-a-majority")?.laws ?? lawful,
    showsDamage: true,
  });
  const { board, process, atUs } = wrong.contradiction ?? { board: "", process: "", atUs: 0 };
  const moment = `${(atUs / 1_000_000).toFixed(2)} s`;

  it(`${name}: the run ends soon afterwards, and the data name the board, the client and the time`, () => {
    expect(wrong.contradiction).toMatchObject({ board: expect.stringMatching(/^pi-/), wrong: { outcome: "ok" } });
    expect(wrong.run.durationUs - atUs).toBeLessThanOrEqual(1_000_000);
    expect(wrong.run).toMatchObject({ interrupted: false });
  });

  it("the text marks it in the board's lane, in the story and among the operations", () => {
    const lines = runText(wrong, { columns: 120, paint: plain, linesMax: 1 }).split("\n");
    expect(lines.filter((line) => /^pi-.*✗/.test(line))).toEqual([expect.stringMatching(`^${board} `)]);
    const missing = storyOf(wrong).length - 2;
    expect(lines).toContainEqual(expect.stringMatching(`^ +\\.\\.\\. and ${missing} more lines? in report.html.$`));
    expect(lines).toContainEqual(expect.stringMatching(`^ +${moment} +${board} gives ${process} a wrong answer: `));
    expect(lines.filter((line) => line.endsWith("← wrong"))).toEqual([
      expect.stringContaining(`${board} at ${moment}`),
    ]);
  });

  it("the page shows the same, and names the mutant", () => {
    const page = report(wrong, { ...record, source: { kind: "experiment", mutant: "half" } }, "2026-tried");
    expect(page).toContain("<dt>mutant</dt><dd>half</dd>");
    expect(page).toContain(`<p class="wrong">At ${moment} ${board} gave ${process} a wrong answer: `);
    expect(page.match(/<tr class="wrong">/g)).toHaveLength(1);
    expect(page).toMatch(/<g class="wrong"><title>.*<circle/s);
    expect(page).not.toMatch(/NaN|undefined|Infinity/);
  });
});

describe("text for a terminal", () => {
  it("given a terminal without colours, then the text has no escapes, otherwise it does", () => {
    expect(runText(cut, { columns: 80, paint: plain, linesMax: 10 })).not.toContain("\u001b");
    expect(runText(cut, { columns: 80, paint: painter(true), linesMax: 10 })).toContain("\u001b[");
  });

  it("given too many lines, then it mentions how many are missing", () => {
    expect(runText(cut, { columns: 80, paint: plain, linesMax: 2 })).toMatch(
      /\.\.\. and \d+ more lines in report\.html/,
    );
  });

  it("keeps a number and its unit on one line", () => {
    expect(wrapped("it took 0.31 s in all", 12)).toEqual(["it took", "0.31 s in", "all"]);
  });
});

describe("the page", () => {
  it("given a run, then the page is self-contained, without scripts", () => {
    const page = report(cut, record, "2026-tried");
    expect(page).toMatch(/^<!doctype html>/);
    expect(page).toContain('<p class="verdict valid">valid</p>');
    expect(page).not.toMatch(/<script|<link|\bsrc=|@import|https?:/);
    expect(page).toContain('<pre class="command">npx --no-install adrift replay runs/2026-tried</pre>');
    expect(page.match(/<g class="lane">/g)).toHaveLength(3);
    expect(page).not.toMatch(/NaN|undefined|Infinity/);
  });

  it("given texts with HTML characters, then they are escaped everywhere", () => {
    const nasty = `<script>alert("&'")</script>`;
    const { experiment, judgement, check } = cut;
    const run: ConcludedRun = {
      ...cut,
      experiment: { ...experiment, name: nasty, description: nasty },
      check: { ...check, verdict: "invalid", reason: nasty, diagram: nasty },
      judgement: { ...judgement, findings: [{ by: nasty, detail: nasty, atUs: 1 }] },
    };
    const page = report(run, { ...record, bench: nasty, fingerprint: nasty }, nasty);
    expect(page).not.toContain("<script");
    expect(page).toContain("&lt;script&gt;alert(&quot;&amp;&#39;&quot;)&lt;/script&gt;");
  });

  it("escapes insertions unless they are markup", () => {
    expect(markup`<p>${"a < b"}${null}${[markup`<b>${1}</b>`, trusted("<i>")]}</p>`.text).toBe(
      "<p>a &lt; b<b>1</b><i></p>",
    );
  });
});

describe("a run in real time", () => {
  const { fingerprint: _, events: __, network: ___, ...common } = simulated(cut);
  const real: ConcludedRun = {
    ...cut,
    run: { ...common, kind: "local", deaths: [], lateUsMax: 3_000 },
    cuts: [
      {
        fault: "cut",
        cables: ["pi-2"],
        commandedUs: 2_000_000,
        seenUs: 2_000_700,
        carrierLost: { atUs: 2_008_000, uncertaintyUs: 400 },
        noticedUs: 2_350_000,
        ledAgainUs: 2_412_000,
      },
    ],
  };
  const { source: ____, fingerprint: _____, virtualUs: ______, events: _______, ...kept } = record;
  const realRecord: RunRecord = { ...noOutcome, ...kept, kind: "local", durationUs: 1 };

  function simulated({ run }: ConcludedRun) {
    if (run.kind !== "simulated") throw new Error("The run was not simulated.");
    return run;
  }

  it("shows the kind of bench and the five times of each cut, on the page and in the text", () => {
    const page = report(real, realRecord, "2026-tried");
    expect(page).toContain("<dt>kind of bench</dt><dd>local</dd>");
    expect(page).toContain("<dt>real time</dt>");
    expect(page).not.toMatch(/fingerprint|virtual time|adrift replay|messages published/);
    expect(page).toMatch(/<td>pi-2<\/td>.*2\.00 s<.*\+ 0\.7 ms<.*\+ 8\.0 ms \(± 0\.4 ms\)<.*\+ 350 ms<.*\+ 412 ms</);
    const text = runText(real, { columns: 80, paint: plain, linesMax: 10 });
    expect(text).toMatch(
      /cut +commanded +seen open +carrier lost +noticed +led again\n +pi-2 +2\.00 s +\+ 0\.7 ms +\+ 8\.0 ms \(± 0\.4 ms\) +\+ 350 ms +\+ 412 ms/,
    );
    expect(text).not.toContain("too busy");
  });

  it("gives a command that repeats the experiment, and on a rack the original one, beside whose bench the keys are", () => {
    const commandLine = "adrift run cut-leader --bench rack:lab/bench.yaml";
    const [local, rack] = (["local", "rack"] as const).map((kind) =>
      report(real, { ...realRecord, kind, commandLine }, "2026-tried"),
    );
    expect(local).toContain(
      "npx --no-install adrift run runs/2026-tried/experiment.yaml --bench local:runs/2026-tried/bench.yaml<",
    );
    expect(rack).toContain(`npx --no-install ${commandLine}<`);
  });

  it("given a leader that remained, and a cable never confirmed open, then the table shows that", () => {
    const [times] = real.cuts;
    if (times === undefined) throw new Error("There is no cut.");
    const cuts = [{ ...times, seenUs: null, carrierLost: null, noticedUs: null, ledAgainUs: times.commandedUs }];
    expect(runText({ ...real, cuts }, { columns: 80, paint: plain, linesMax: 10 })).toMatch(/never +all the time/);
    expect(runText({ ...real, cuts }, { columns: 80, paint: plain, linesMax: 10 })).not.toMatch(/carrier|noticed/);
  });

  it("given a busy machine, or a fault that the bench supports only in part, then the report has a warning", () => {
    const experiment = parseExperiment(
      "duration: 4s\nfaults:\n  - { fault: power-cut, target: leader, at: 1s, for: 1s }\n",
      "tried.yaml",
    );
    const late: ConcludedRun = {
      ...real,
      experiment,
      run: { ...common, kind: "local", deaths: [], lateUsMax: 250_000 },
    };
    for (const output of [
      report(late, realRecord, "2026-tried"),
      runText(late, { columns: 800, paint: plain, linesMax: 10 }),
    ]) {
      expect(output).toContain("up to 250 ms late");
      expect(output).toContain("only in part");
    }
  });
});

describe("the story of a run in real time", () => {
  it("given elections before it began, then only the first leader is mentioned", () => {
    const role = (board: string, role: "candidate" | "leader", atUs: number) =>
      ({ atUs, board, event: { type: "role", role, term: 1, reason: "a reason" } }) as const;
    const boardEvents = [role("pi-1", "candidate", 0), role("pi-2", "leader", 0), role("pi-3", "candidate", 7)];
    expect(boardStoryOf({ ...cut.chronicle, boardEvents }, "push").map(({ text }) => text)).toEqual([
      "pi-2 is already the leader, in term 1.",
      "pi-3 asks for votes in term 1.",
    ]);
  });

  it("given a candidate rejected by a majority, then the story does not claim that it led", () => {
    const follower = { type: "role", role: "follower", term: 2, reason: "a majority refused its vote" } as const;
    expect(
      boardStoryOf({ ...cut.chronicle, boardEvents: [{ atUs: 5, board: "pi-1", event: follower }] }, "push"),
    ).toEqual([]);
  });
});
