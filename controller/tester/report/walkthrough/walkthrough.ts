/** Turns the records of a run with a model file into the steps that explain its verdict. */

import { count, listed } from "../../../base/words.ts";
import { sizeText } from "../../shrink/variant.ts";
import { callSteps } from "./call-steps.ts";
import { type Choice, chooseBrief, chooseDetailed } from "./choice.ts";
import { faultSteps, periodsOf } from "./fault-steps.ts";
import { findingOf } from "./finding.ts";
import { type Focus, focusOf } from "./focus.ts";
import { messageSteps } from "./message-steps.ts";
import type { Step, StoredRecords, Walkthrough } from "./model.ts";
import { withLogs } from "./step-logs.ts";

export function walkthroughOf(records: StoredRecords): Walkthrough {
  const { command, verdict, events, logLines, seed, time, shrunkFrom } = records;
  const nodes = [...new Set(events.flatMap((event) => (event.kind === "starts" ? event.node : [])))].sort(byName);
  const focus = focusOf(records);
  const brief = chooseBrief(records, focus);
  return {
    command,
    verdict,
    facts: [
      count(nodes.length, "node"),
      `seed ${seed}`,
      `${time} time`,
      ...(shrunkFrom == null ? [] : [`shrunk from ${sizeText(shrunkFrom)}`]),
    ],
    nodes,
    finding: findingOf(records, focus, brief),
    periods: periodsOf(events, nodes),
    brief: stepsOf(records, nodes, focus, brief),
    detailed: stepsOf(records, nodes, focus, chooseDetailed(records, focus, brief)),
    withoutLogs: logLines.length > 0 ? null : "This run has no log lines with times. What a node prints appears here.",
  };
}

function stepsOf(records: StoredRecords, nodes: readonly string[], focus: Focus, choice: Choice): readonly Step[] {
  const text = `${listed(nodes)} ${nodes.length === 1 ? "starts" : "start"}.`;
  const start: Step = { atUs: 0, kind: "start", from: nodes[0] ?? "", text, label: "start", remarks: [] };
  const anchors = [start, ...faultSteps(records, choice.faults, nodes), ...callSteps(records, focus, choice.calls)];
  const steps = [...anchors, ...messageSteps(records, focus, choice, anchors), ...lastSteps(focus)]
    .filter(({ atUs }) => atUs <= focus.endUs)
    .sort((one, other) => one.atUs - other.atUs);
  return withLogs(steps, records.logLines, focus.endUs);
}

/** The step of a failure that is no response. */
function lastSteps({ kind, node, endUs }: Focus): readonly Step[] {
  const step = { atUs: endUs, kind: "failure", from: node, remarks: [], role: "wrong" } as const;
  if (kind === "program") return [{ ...step, text: `${node} fails.`, label: "fails" }];
  if (kind === "hang") return [{ ...step, text: `The run ends, and ${node} has not answered.`, label: "no answer" }];
  return [];
}

function byName(one: string, other: string): number {
  return one.localeCompare(other, "en", { numeric: true });
}
