/** Gives each step of a walkthrough the lines that the nodes printed in it, and until the next step. */

import { appendTo, countLeading } from "../../../../device/lists.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import type { LogLine } from "../../run/result.ts";
import { logText } from "./log-text.ts";
import type { Step, StepLine, StoredRecords } from "./model.ts";

/** For one node and step: those right after the step, and as many just before the next. */
const outerLinesMax = 15;
/** A line belongs to a step of its node within this time, even if steps of other nodes come between. */
const deliveryUs = 1_000;

/** @param steps Ordered by time. The first is the start. */
export function withLogs(steps: readonly Step[], lines: readonly LogLine[], endUs: number): readonly Step[] {
  const byStep = new Map<number, LogLine[]>();
  for (const line of lines)
    if (line.atUs <= endUs && !isRuntimeFrame(line.line)) appendTo(byStep, placeOf(steps, line), line);
  return steps.map((step, at) => {
    const ofNodes = Map.groupBy(byStep.get(at) ?? [], ({ node }) => node);
    const log = [...ofNodes.values()].flatMap(condensed).sort((one, other) => one.atUs - other.atUs);
    return log.length === 0 ? step : { ...step, log };
  });
}

/** Leaves out the lines that name the path of some call, but none of the calls that are shown. */
export function linesAbout(shown: readonly Call[], { calls, logLines }: StoredRecords): readonly LogLine[] {
  const pathsOf = (some: readonly Call[]) => new Set(some.map(({ request }) => request["path"]));
  const [allPaths, shownPaths] = [pathsOf(calls), pathsOf(shown)];
  return logLines.filter(({ line }) => {
    const paths = line.match(/\/[^\s,:"']+/g)?.filter((path) => allPaths.has(path)) ?? [];
    return paths.length === 0 || paths.some((path) => shownPaths.has(path));
  });
}

/** Whether a line is a stack frame inside Node.js, which would push the error's message out of view. */
export function isRuntimeFrame(line: string): boolean {
  return /^\s+at (?:.* \()?node:[^{]*$/.test(line);
}

/** The step that gave the node its turn, or else the one that the turn led to, or else the last one before. */
function placeOf(steps: readonly Step[], { node, atUs }: LogLine): number {
  const first = countLeading(steps, (step) => step.atUs < atUs - deliveryUs);
  const near = steps.slice(
    first,
    countLeading(steps, (step) => step.atUs <= atUs + deliveryUs),
  );
  const cause = near.findLastIndex(({ kind, from, to, loss, atUs: sentUs, arrivedUs = sentUs }) =>
    to === undefined
      ? from === node && kind !== "fault" && sentUs <= atUs
      : to === node && loss === undefined && arrivedUs <= atUs,
  );
  const place = cause !== -1 ? cause : near.findIndex((step) => step.from === node && step.atUs >= atUs);
  return place !== -1 ? first + place : Math.max(0, countLeading(steps, (step) => step.atUs <= atUs) - 1);
}

/** Counts equal lines that follow each other, and leaves out the middle of a long log. */
function condensed(lines: readonly LogLine[]): readonly StepLine[] {
  const runs: { readonly first: LogLine; times: number }[] = [];
  for (const line of lines) {
    const last = runs.at(-1);
    const text = logText(line.line);
    if (last?.first.line === text) last.times += 1;
    else runs.push({ first: { ...line, line: text }, times: 1 });
  }
  const middle = runs.splice(outerLinesMax, Math.max(0, runs.length - 2 * outerLinesMax));
  const skipped = middle.reduce((sum, { times }) => sum + times, 0);
  return runs.map(({ first, times }, at) => ({
    ...first,
    times,
    skipped: at === outerLinesMax ? skipped : 0,
  }));
}
