/** Reads the records of the cache: which board led it, what each leader has lost, and how long clients waited. */

import type { CacheSettings } from "../../../../device/gateway/redis/settings.ts";
import type { CacheEvent } from "../../../../sim/services/cache/events.ts";
import type { StoryLine } from "../../../base/story-line.ts";
import { grouped, seconds } from "../../../base/words.ts";
import { type Epoch, epochsOf, judgeEpochs } from "../../../check/epochs.ts";
import { numberSeenBy, type Operation } from "../../../check/history/operations.ts";
import { BoardRoles } from "../board-roles.ts";
import type {
  AnalysedRun,
  Block,
  BoardRole,
  Figure,
  Findings,
  Judged,
  LaneSpan,
  PlannedRun,
  Section,
} from "../findings.ts";
import type { Checker } from "../service.ts";
import { type LeaderSpan, leadersOf } from "./leaders.ts";
import { type CacheLoss, judgeLosses, lossesOf, lossSentence } from "./losses.ts";
import { settingsOf } from "./workload.ts";

/** `best-effort` does not promise one order of all operations. An experiment may still ask whether there is one. */
export function checkerOf(run: PlannedRun): Checker | null {
  const asksForOrder = run.experiment.expect.some(({ promise }) =>
    ["linearizable", "exactly-once"].includes(promise.kind),
  );
  return settingsOf(run).mode === "majority" || asksForOrder ? null : judgeEpochs;
}

export function analyse(events: readonly CacheEvent[], run: AnalysedRun): Findings {
  const leaders = leadersOf(events, run.endUs);
  const lanes = leaders.length === 0 ? [] : [{ name: "cache", spans: leaders.map(laneSpanOf) }];
  const story = leaders.filter(({ fromUs }) => fromUs >= run.fromUs).map(leaderLine);
  if (run.workload === null) {
    const unused: Judged = { outcome: "undecided", detail: 'Not decided: the workload is not "cache".' };
    return { promises: { "bounded-loss": unused }, story, lanes, sections: leadersSection(leaders, null, []) };
  }
  const settings = settingsOf(run);
  const epochs = [...run.history.byKey.values()].flatMap((operations) => epochsOf(operations) ?? []);
  const losses = lossesOf(epochs, settings, run);
  const check = settings.mode === "best-effort" && checkerOf(run) === null ? judgeEpochs(run.history) : run.check;
  return {
    promises: { "bounded-loss": judgeLosses(losses, settings, run, check) },
    story: [...story, ...epochs.flatMap(inheritanceLine), ...losses.map(lossLine)],
    lanes,
    boardRoles: rolesOf(leaders, run),
    sections: leadersSection(leaders, epochs, losses),
    figures: figuresOf(epochs, settings, run.scheduleEndUs),
    losses,
    ...(settings.mode === "best-effort" && { weakSetting: "mode: best-effort" }),
  };
}

function rolesOf(leaders: readonly LeaderSpan[], { bench, endUs }: AnalysedRun): readonly BoardRole[] {
  const replica = { words: "cache replica", leads: false };
  const leader = { words: "cache leader", leads: true, afterCut: "former leader" };
  const roles = new BoardRoles(bench, replica.words);
  for (const [at, { board, fromUs, toUs }] of leaders.entries()) {
    roles.update(fromUs, (each) => (each === board ? leader : replica));
    if (toUs < (leaders[at + 1]?.fromUs ?? endUs)) roles.update(toUs, () => replica);
  }
  return roles.changes;
}

function laneSpanOf({ board, token, fromUs, toUs }: LeaderSpan): LaneSpan {
  return {
    fromUs,
    toUs,
    label: board,
    tooltip: `${board} leads the cache, ${seconds(fromUs)} to ${seconds(toUs)}, with the token ${token}`,
    status: `${board} leads the cache`,
    board,
    whenCut: `${board} leads the cache.`,
  };
}

function leaderLine({ board, fromUs }: LeaderSpan, at: number, all: readonly LeaderSpan[]): StoryLine {
  const before = all[at - 1]?.board;
  const text = before === undefined || before === board ? "leads the cache" : `takes over the cache from ${before}`;
  return { atUs: fromUs, kind: "elected", text: `${board} ${text}.` };
}

/** Shows the counter going back. */
function inheritanceLine({ first, next, lost }: Epoch): readonly StoryLine[] {
  if (next === null) return [];
  const atUs = next.completedAtUs ?? 0;
  const highest = lost.reduce(
    (most, each) => ((each.completedAtUs ?? 0) > atUs ? most : Math.max(most, numberSeenBy(each))),
    0,
  );
  const ahead = highest === 0 ? "" : `, although ${first.board} has already answered ${grouped(highest)}`;
  return [
    {
      atUs,
      kind: "clients",
      text: `${next.board} counts on from ${grouped(numberSeenBy(next))}, which the log has${ahead}.`,
    },
  ];
}

function lossLine(loss: CacheLoss): StoryLine {
  return { atUs: Math.max(loss.toUs, loss.knownUs), kind: "wrong", text: lossSentence(loss) };
}

/** Leaves out the increments after the schedule, which only show that the cache has recovered, unless they are lost. */
function figuresOf(epochs: readonly Epoch[], { mode }: CacheSettings, scheduleEndUs: number): readonly Figure[] {
  const lost = new Set(epochs.flatMap((epoch) => epoch.lost));
  const adds = epochs
    .flatMap(({ answers }) => answers)
    .filter((each) => each.op === "add" && ((each.completedAtUs ?? 0) <= scheduleEndUs || lost.has(each)));
  const number = (name: string, label: string, value: number): Figure => ({ name, label, value, text: grouped(value) });
  return [
    { name: "mode", label: "the cache's mode", value: mode, text: mode },
    number("acknowledged", "increments answered", adds.length),
    number("kept", "on the boards", adds.length - lost.size),
    number("lost", "lost", lost.size),
    ...median(
      "answerUsMedian",
      "half of the answers within",
      adds.filter(({ durable }) => !durable),
    ),
    ...median(
      "waitUsMedian",
      "with WAIT, half within",
      adds.filter(({ durable }) => durable),
    ),
  ];
}

function median(name: string, label: string, operations: readonly Operation[]): readonly Figure[] {
  const timesUs = operations.map(({ invokedAtUs, completedAtUs }) => (completedAtUs ?? 0) - invokedAtUs);
  const value = timesUs.sort((one, other) => one - other)[Math.ceil(timesUs.length / 2) - 1];
  return value === undefined ? [] : [{ name, label, value, text: `${(value / 1_000).toFixed(1)} ms` }];
}

/** Enough to see the order of the leaders; `events.jsonl` has all. */
const rowsMax = 60;

/** @param epochs `null` if no client of the run has counted */
function leadersSection(
  leaders: readonly LeaderSpan[],
  epochs: readonly Epoch[] | null,
  losses: readonly CacheLoss[],
): readonly Section[] {
  if (leaders.length === 0) return [];
  const headings = ["from", "token", ...(epochs === null ? [] : ["began with", "lost"])];
  const columns = [{ heading: "leader" }, ...headings.map((heading) => ({ heading, style: "number" as const }))];
  const rows = leaders.slice(-rowsMax).map(({ board, token, fromUs }) => {
    const epoch = epochs?.find(({ number }) => number === token);
    const counts = epoch === undefined ? [] : [numberSeenBy(epoch.first), epoch.lost.length].map(grouped);
    return [board, seconds(fromUs), String(token), ...counts];
  });
  const texts = losses.slice(-rowsMax).map((loss): Block => ({ kind: "text", text: lossSentence(loss) }));
  return [{ title: "Who led the cache", blocks: [{ kind: "table", columns, rows }, ...texts] }];
}
