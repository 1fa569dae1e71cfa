/** Chooses the runs of the gallery and the first screen, and sketches them. */

import { createHash } from "node:crypto";
import { defaultBench } from "../../../base/built-in.ts";
import type { Film, FilmSpan } from "../../film/film.ts";
import { readOffered } from "../../site.ts";
import type { RunDescription } from "../../worker/protocol.ts";
import { filmed } from "../rules/failing-runs.fixture.ts";
import { disconnectionsOf } from "../timeline/disconnections.ts";
import { boardsOf } from "../timeline/layout.ts";
import type { Exhibit, Sketch, SketchPeriod, SketchSpan } from "./sketch.ts";

/** By theme and experiment: the line of the run's story that shows the experiment's point. */
const points: Readonly<Record<string, Readonly<Record<string, RegExp>>>> = {
  "A cable is cut": {
    "cut-leader": /becomes the leader, in term 2/,
    "cut-follower": /reaches no majority/,
    "trunk-split": /pi-1 .* reaches no majority/,
    "flapping-cable": /follows/,
    "double-fault-election": /is killed/,
    "broker-loss": /steps down/,
  },
  "Power and disks fail": {
    "power-cut-all": /get answers again/,
    "rolling-restart": /becomes the leader, in term 2/,
    "slow-cards": /half-written record/,
    "disk-stall-leader": /completes no more writes/,
  },
  "Boards fall behind, leave and return": {
    "long-partition-snapshot": /receives a snapshot/,
    "left-behind": /becomes the leader, in term [3-9]/,
    "replace-board": /has caught up/,
    "members-during-split": /steps down/,
    "smaller-cluster": /trunk is cut/,
  },
  "Old leaders and slow clocks": {
    "slow-leader": /becomes the leader, in term 3/,
    "clock-drift-lease": /becomes the leader, in term 3/,
    "figure-8": /becomes the leader, in term [5-9]/,
  },
  "Locks and queues, as with ZooKeeper": {
    "five-contenders": /c\d gets the lock/,
    "lock-holder-cut": /stops its work/,
    "lock-holder-sleeps": /refus/,
    "coordination-rolling-restart": /becomes the leader, in term 2/,
    "queue-consumer-cut": /has caught up/,
    "zookeeper-follower-cut": /reaches no majority/,
  },
  "A cache, as with Redis": {
    "cache-best-effort": /are gone/,
    "cache-majority": /get answers again/,
  },
  "An event log, as with Kafka": {
    "log-acks-one": /are gone/,
    "log-acks-all": /get answers again/,
    "log-consumer-cut": /consumes partitions 0, 1 and 2/,
    "log-last-replica": /pi-1 and pi-3 are in sync/,
  },
};

/** The names of the experiments, in the gallery's order. */
export const exhibited: readonly string[] = Object.values(points).flatMap(Object.keys);

const offered = readOffered();
/** Every built-in experiment lasts at least this long, so all pictures have the same scale. */
const shown: SketchPeriod = { fromMs: 0, toMs: 20_000 };
/** How long after its line a point is shown, unless another line follows sooner. */
const afterUs = 400_000;
const answerParts = 60;

export function runOf(name: string): RunDescription {
  const experiment = offered.experiments.find((each) => each.name === name);
  const bench = offered.benches.find((each) => each.name === (experiment?.bench ?? defaultBench));
  if (experiment === undefined || bench === undefined) throw new Error(`There is no built-in experiment ${name}.`);
  return { bench, experiment, seed: experiment.seed ?? 1, mutant: null, acts: [] };
}

/** A hash of what determines an experiment's run, except the code. */
export function sourceOf(name: string): string {
  const ignored = ["line", "question", "description"];
  const text = JSON.stringify(runOf(name), (key, value) => (ignored.includes(key) ? undefined : value));
  return createHash("sha256").update(text).digest("hex").slice(0, 8);
}

/** Runs an experiment. Throws if its story lacks the line of its point. */
export function exhibitOf(name: string): Exhibit {
  const [theme = "", lines = {}] = Object.entries(points).find(([, each]) => name in each) ?? [];
  const { run, film } = filmed(runOf(name), shown.toMs * 1_000);
  const { story } = film.summary;
  const point = story.find(({ text }) => lines[name]?.test(text));
  if (point === undefined) throw new Error(`${name}: no line of the story matches ${lines[name]}.`);
  const nextUs = story.find(({ atUs }) => atUs > point.atUs)?.atUs ?? Number.POSITIVE_INFINITY;
  const link = linkTo(run, Math.min(point.atUs + afterUs, nextUs - 1));
  return { experiment: name, theme, link, source: sourceOf(name), sketch: sketchOf(film, shown) };
}

function linkTo({ bench, experiment, seed }: RunDescription, atUs: number): string {
  return `#${bench.name}/${experiment.name}?seed=${seed}&at=${atUs / 1_000_000}&for=3.2`;
}

function sketchOf(film: Film, period: SketchPeriod): Sketch {
  const { bench, summary } = film;
  const names = boardsOf(bench);
  const inMs = (atUs: number): number => Math.round(atUs / 1_000);
  const faults = new Set(summary.story.filter(({ kind }) => kind === "fault").map(({ atUs }) => inMs(atUs)));
  const lost = Object.values(summary.lost ?? {}).map(inMs);
  return {
    ...period,
    boards: names.map((name) => ({ name, spans: joined(film.spansOf(name), period) })),
    disconnections: disconnectionsOf(bench, names, summary.outages).flatMap((disconnection) => {
      return within(period, disconnection).map((part) => ({ ...part, after: disconnection.after }));
    }),
    faultsMs: [...faults].filter((atMs) => atMs >= period.fromMs && atMs < period.toMs),
    answers: answersOf(film, period),
    lossesMs: lost.length === 0 ? [] : [Math.max(...lost)],
  };
}

/** The part of a span that is in the period, if there is one. */
function within(period: SketchPeriod, { fromUs, toUs }: Pick<FilmSpan, "fromUs" | "toUs">): readonly SketchPeriod[] {
  const fromMs = Math.max(period.fromMs, Math.round(fromUs / 1_000));
  const toMs = Math.min(period.toMs, Math.round((toUs ?? Number.POSITIVE_INFINITY) / 1_000));
  return fromMs < toMs ? [{ fromMs, toMs }] : [];
}

/** The spans in which a board ran. Neighbours that look alike become one. */
function joined(spans: readonly FilmSpan[], period: SketchPeriod): readonly SketchSpan[] {
  const all: SketchSpan[] = [];
  for (const span of spans) {
    const { state, term, isCutOff } = span;
    const [part] = within(period, span);
    if (part === undefined || state === "down" || state === "paused" || term === 0) continue;
    const role = state !== "leader" ? "follower" : isCutOff ? "stale" : "leader";
    const last = all.at(-1);
    const continues = last?.role === role && last.term === term && last.toMs === part.fromMs;
    all.push({ fromMs: continues ? (all.pop()?.fromMs ?? 0) : part.fromMs, toMs: part.toMs, role, term });
  }
  return all;
}

function answersOf({ operations }: Film, { fromMs, toMs }: SketchPeriod): string {
  const parts = [...operations].flatMap(({ outcome, toUs }) => {
    return outcome === "ok" && toUs !== null
      ? [Math.floor((answerParts * (toUs / 1_000 - fromMs)) / (toMs - fromMs))]
      : [];
  });
  const counts = Array.from({ length: answerParts }, (_, at) => parts.filter((part) => part === at).length);
  return counts.map((count) => Math.ceil((9 * count) / Math.max(1, ...counts))).join("");
}
