/** Draws a learner's Raft as text: the lanes that our boards have too, and the logs where the run ends. */

import type { Bench } from "../../../hardware/model.ts";
import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import type { Paint } from "../../base/paint.ts";
import type { RaftViolation } from "../../check/raft/violation.ts";
import type { BoardSpan } from "../../experiment/analysis/chronicle.ts";
import type { Figure, LogsFigure } from "../../experiment/report/figure.ts";
import { drawTimeline, type Timeline } from "../../experiment/report/lanes.ts";
import type { RecordedRun } from "../run/result.ts";
import { hasReports, type NodeSpan, nodeLanesOf } from "./story/node-lanes.ts";
import { ReportedLog } from "./story/reported-log.ts";

/** A run, with the first property that it has broken. */
export type ReportedRaft = {
  readonly result: RecordedRun;
  readonly violation: RaftViolation | null;
  readonly bench: Bench;
};

/** The number of entries that are shown of the longest log. */
const entriesMax = 12;

/** The lines of the picture, up to the violation. None if the nodes sent no reports. */
export function reportedPicture(raft: ReportedRaft, columns: number, paint: Paint): readonly string[] {
  if (!hasReports(raft.result.events)) return [];
  const { timeline, logs } = partsOf(raft);
  return [...drawTimeline(timeline, columns, paint), ...(logs === null ? [] : logLines(logs))];
}

/** The same picture for the page. */
export function reportedFigures(raft: ReportedRaft): readonly Figure[] {
  if (!hasReports(raft.result.events)) return [];
  const { timeline, logs } = partsOf(raft);
  const { lanes, endUs, wrong } = timeline;
  return [{ kind: "lanes", lanes: [...lanes], endUs, wrong }, ...(logs === null ? [] : [logs])];
}

function partsOf(raft: ReportedRaft): { readonly timeline: Timeline; readonly logs: LogsFigure | null } {
  const { result, violation, bench } = raft;
  const endUs = endOf(raft);
  // The bench ends all programs after the run, which may be at the very time of the violation.
  const last = result.events.findLastIndex(({ kind }) => kind !== "dies");
  const events = result.events.filter(({ atUs }, place) => (place <= last ? atUs <= endUs : atUs < endUs));
  const lanes = nodeLanesOf(bench, events);
  const closed = ({ state, toUs, ...span }: NodeSpan): BoardSpan => {
    return { ...span, toUs: toUs ?? endUs + 1, state: state === "running" ? "follower" : state };
  };
  const timeline: Timeline = {
    lanes: new Map([...lanes].map(([node, spans]) => [node, spans.map(closed)])),
    endUs,
    faults: result.faults.flatMap(({ kind, fromUs, toUs }) =>
      fromUs > endUs ? [] : [{ label: kind === "stage" ? "fault" : kind, fromUs, toUs }],
    ),
    serviceLanes: [],
    answers: result.calls.flatMap(({ outcome, completedAtUs }) =>
      completedAtUs === null || completedAtUs > endUs ? [] : [{ outcome, completedAtUs }],
    ),
    lost: [],
    wrong: violation && { board: violation.nodes[0] ?? null, atUs: violation.atUs, mark: "broken" },
  };
  return { timeline, logs: violation && logsOf(lanes, events) };
}

/** When the violation showed or, without one, the last event before the bench ended all programs. */
export function endOf({ result, violation }: ReportedRaft): number {
  return violation?.atUs ?? result.events.findLast(({ kind }) => kind !== "dies")?.atUs ?? 0;
}

/** The ends of the logs; `null` if all are empty. */
function logsOf(lanes: ReadonlyMap<string, readonly NodeSpan[]>, events: readonly NodeEvent[]): LogsFigure | null {
  const logs = new Map([...lanes.keys()].map((node) => [node, new ReportedLog()]));
  for (const event of events) if ("node" in event) logs.get(event.node)?.add(event);
  if ([...logs.values()].every(({ terms }) => terms.length === 0)) return null;
  const skipped = Math.max(0, ...[...logs.values()].map(({ terms }) => terms.length - entriesMax));
  const rows = [...logs].map(([name, { terms, commitIndex }]) => {
    const { state = "down", term = 0 } = lanes.get(name)?.at(-1) ?? {};
    const role = state === "leader" ? `leads term ${term}` : `${state} in term ${term}`;
    return { name, entries: terms.slice(skipped), remark: `${commitIndex} committed, ${role}` };
  });
  return { kind: "logs", firstIndex: skipped + 1, rows };
}

/** A row for each node, such as `n1  [1][1][2]  2 committed, leads term 2`. */
function logLines({ firstIndex, rows }: LogsFigure): readonly string[] {
  const logs = rows.map(({ entries }) => entries?.map((term) => `[${term}]`).join("") || "none");
  const nameWidth = Math.max(...rows.map(({ name }) => name.length));
  const width = Math.max(...logs.map(({ length }) => length));
  const lines = rows.map(({ name, remark }, at) => `${name.padEnd(nameWidth)}  ${logs[at]?.padEnd(width)}  ${remark}`);
  return [
    "",
    `The terms of the entries at the end${firstIndex === 1 ? "" : `, from entry ${firstIndex} on`}:`,
    ...lines,
  ];
}
