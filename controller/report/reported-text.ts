/** Renders the timeline and the story of a learner's Raft for a terminal, as `text.ts` does for our boards. */

import type { Bench } from "../../hardware/model.ts";
import type { BoardSpan } from "../analysis/chronicle.ts";
import { hasReports, type NodeSpan, nodeLanesOf } from "../analysis/node-lanes.ts";
import type { RaftViolation } from "../check/raft/violation.ts";
import { count } from "../words.ts";
import type { TrialResult } from "../workload/trial-result.ts";
import { drawTimeline, type Timeline } from "./lanes.ts";
import { reportedStoryOf } from "./reported-story.ts";
import { type Layout, storyLines } from "./text.ts";

/** The lanes, and the last lines of the story up to the violation. Empty if the nodes sent no reports. */
export function reportedText(
  result: TrialResult,
  violation: RaftViolation | null,
  bench: Bench,
  layout: Layout,
): string {
  const { calls, faults } = result;
  if (!hasReports(result.events)) return "";
  // After the run, the bench ends all programs.
  const endUs = Math.max(1, violation?.atUs ?? result.events.findLast(({ kind }) => kind !== "dies")?.atUs ?? 0);
  const events = result.events.filter(({ atUs }) => atUs <= endUs);
  const past = faults.filter(({ fromUs }) => fromUs <= endUs);
  const timeline: Timeline = {
    lanes: new Map(
      [...nodeLanesOf(bench, events)].map(([node, spans]) => [node, spans.map((span) => closed(span, endUs))]),
    ),
    endUs,
    faults: past.map(({ kind, fromUs, toUs }) => ({ label: kind, fromUs, toUs })),
    serviceLanes: [],
    answers: calls.filter(({ completedAtUs }) => (completedAtUs ?? 0) <= endUs),
    lost: [],
    wrong: violation && { board: violation.nodes[0] ?? null, atUs: violation.atUs, mark: "broken" },
  };
  // The verdict below has the violation itself.
  const story = reportedStoryOf({ ...result, events, faults: past, violation: null }, endUs);
  const shown = story.slice(-layout.linesMax);
  const omitted = story.length - shown.length;
  return [
    ...drawTimeline(timeline, layout.columns, layout.paint),
    "",
    ...(omitted === 0 ? [] : [`  ... ${count(omitted, "earlier line")} in report.html.`]),
    ...storyLines(shown, endUs, layout),
    "",
    "",
  ].join("\n");
}

function closed({ state, toUs, ...span }: NodeSpan, endUs: number): BoardSpan {
  return { ...span, toUs: toUs ?? endUs, state: state === "running" ? "follower" : state };
}
