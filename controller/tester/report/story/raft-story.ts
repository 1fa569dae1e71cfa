/** Describes in a few steps how a learner's Raft came to break a property. */

import type { RaftReport } from "../../../../device/node/raft-reports.ts";
import type { ReportEvent } from "../../../../sim/nodes/nodes.ts";
import { count } from "../../../base/words.ts";
import { answerText, commandText } from "../../../check/raft/commands.ts";
import type { RaftViolation } from "../../../check/raft/violation.ts";
import { type Call, endOf } from "../../../check/workloads/calls.ts";
import type { RecordedRun } from "../../run/result.ts";

/** Something that happened, since the start of the nodes. `report` is the one that the step describes. */
export type StoryStep = {
  readonly atUs: number;
  readonly text: string;
  readonly report?: RaftReport;
  readonly isRequest?: true;
  /** Equal for requests that differ only in their values. */
  readonly kind?: string | undefined;
};

/**
 * A longer story keeps this many of its first steps and of its last ones. A stage's schedule has only the steps that its failure
 * needs, so its story stays whole for longer, and always keeps its faults.
 */
const kept = { first: 6, last: 12, wholeStage: 50 };

/** The faults and leaders up to the violation, with the reports or the calls that show it. */
export function raftStory(
  result: RecordedRun,
  violation: RaftViolation | null,
  calls: readonly Call[],
): readonly StoryStep[] {
  const endsUs = calls.map(endOf).filter(Number.isFinite);
  const endUs = violation?.atUs ?? (endsUs.length === 0 ? Infinity : Math.max(...endsUs));
  const shown = [...new Set(violation?.reports)].map(stepOf);
  const background = result.stage?.moments ?? backgroundOf(result);
  const isTold = ({ atUs, text }: StoryStep) => shown.some((each) => each.atUs === atUs && each.text === text);
  const asked = calls.map((call) => ({
    atUs: call.invokedAtUs,
    text: `A client sends ${call.node} "${commandText({ body: call.request })}", and gets ${answerText(call)}.`,
  }));
  const isAsked = ({ atUs, isRequest }: StoryStep) => isRequest && asked.some((each) => each.atUs === atUs);
  const before = foldRequests(background.filter((step) => step.atUs <= endUs && !isTold(step) && !isAsked(step)));
  const faultsUs = new Set(result.stage && result.faults.flatMap(({ fromUs, toUs }) => [fromUs, toUs]));
  const isWhole = result.stage !== undefined && before.length <= kept.wholeStage;
  const short = isWhole ? before : withoutMiddle(before, ({ atUs }) => faultsUs.has(atUs));
  return [...short, ...shown, ...asked].sort((one, other) => one.atUs - other.atUs);
}

function withoutMiddle(steps: readonly StoryStep[], isCause: (step: StoryStep) => boolean): readonly StoryStep[] {
  const short: StoryStep[] = [];
  const skipped: StoryStep[] = [];
  for (const [at, step] of steps.entries()) {
    if (at >= kept.first && at < steps.length - kept.last && !isCause(step)) {
      skipped.push(step);
      continue;
    }
    const [first, ...others] = skipped.splice(0);
    if (first !== undefined)
      short.push(
        others.length === 0 ? first : { atUs: first.atUs, text: `(${count(1 + others.length, "more step")})` },
      );
    short.push(step);
  }
  return short;
}

/** Replaces the repetitions of a client's request, which differ only in their values, by one step. */
export function foldRequests(steps: readonly StoryStep[]): readonly StoryStep[] {
  const runs: StoryStep[][] = [];
  for (const step of steps) {
    const run = runs.at(-1);
    if (step.kind !== undefined && run?.[0]?.kind === step.kind) run.push(step);
    else runs.push([step]);
  }
  return runs.flatMap((run) => {
    const [first, second, third] = run;
    if (first === undefined || second === undefined || third === undefined) return run;
    return [first, { atUs: second.atUs, text: `The same happens to the next ${count(run.length - 1, "request")}.` }];
  });
}

function backgroundOf({ faults, events }: RecordedRun): readonly StoryStep[] {
  const leaders = events.flatMap((event) =>
    event.kind === "report" && event.report.type === "raft_role" && event.report.role === "leader"
      ? [stepOf(event)]
      : [],
  );
  const changes = faults.flatMap(({ text, endText, fromUs, toUs }) => [
    { atUs: fromUs, text },
    { atUs: toUs, text: endText },
  ]);
  return [...leaders, ...changes].sort((one, other) => one.atUs - other.atUs);
}

/** A report in words. */
export function stepOf({ atUs, node, report }: ReportEvent): StoryStep {
  return { atUs, text: `${node} ${reportText(report)}.`, report };
}

function reportText(report: RaftReport): string {
  switch (report.type) {
    case "raft_role":
      return report.role === "leader" ? `leads term ${report.term}` : `is a ${report.role} in term ${report.term}`;
    case "raft_vote":
      return `votes for ${report.for} in term ${report.term}`;
    case "raft_commit":
      return `commits its log up to entry ${report.index}`;
    case "raft_apply":
      return `applies entry ${report.index} (${commandText(report.command)})`;
    case "raft_service": {
      const verb = { start: "starts with", snapshot: "takes", install: "installs" }[report.step];
      return report.index === 0 ? "starts without a snapshot" : `${verb} a snapshot up to entry ${report.index}`;
    }
    case "raft_log": {
      const { from, entries, snapshot } = report;
      if (snapshot !== undefined) {
        const rest = count(from + entries.length - 1 - snapshot.index, "entry", "entries");
        return `has a snapshot up to entry ${snapshot.index}, and ${rest} after it`;
      }
      const [first] = entries;
      if (first === undefined) return from === 1 ? "has an empty log" : `ends its log after entry ${from - 1}`;
      if (entries.length > 1) return `stores entries ${from} to ${from + entries.length - 1}`;
      return `stores entry ${from} of term ${first.term} (${commandText(first.command)})`;
    }
    default:
      return report satisfies never;
  }
}
