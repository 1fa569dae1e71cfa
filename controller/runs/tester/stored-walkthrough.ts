/** Prepares a stored run with a model file for the page that shows it step by step. */

import { parseExact } from "../../../device/node/exact-json.ts";
import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import type { Call } from "../../check/workloads/calls.ts";
import { isHttpRequest } from "../../check/workloads/http-calls.ts";
import type { testDocument } from "../../tester/report/document.ts";
import type { StoredRecords, Walkthrough } from "../../tester/report/walkthrough/model.ts";
import { walkthroughOf } from "../../tester/report/walkthrough/walkthrough.ts";
import type { LogLine } from "../../tester/run/result.ts";
import { parseLines, type StoredTestRun } from "../stored-run.ts";
import { withFactsAsFields } from "./earlier-verdict.ts";

type StoredVerdict = Omit<StoredRecords, "command" | "commandLine" | "events" | "calls" | "logLines"> &
  Partial<Pick<ReturnType<typeof testDocument>, "violation">>;

/**
 * `null` if the timeline suits the run better: with a built-in workload, if a Raft has broken an invariant, and if nodes that speak
 * Maelstrom's protocol have not failed.
 */
export function storedWalkthroughOf(testRun: StoredTestRun): Walkthrough | null {
  const { workload, words, commandLine } = testRun.record;
  if (workload !== "model") return null;
  const verdict = parseExact(testRun.verdict) as StoredVerdict;
  const judgedCalls = parseLines<Call>(testRun, "history");
  const calls = judgedCalls.toSorted((one, other) => one.invokedAtUs - other.invokedAtUs);
  const isService = calls.some(({ request }) => isHttpRequest(request));
  if (verdict.violation != null || (verdict.verdict !== "invalid" && !isService)) return null;
  // A killed run has its events in the order of their arrival.
  const events = parseLines<NodeEvent>(testRun, "events").toSorted((one, other) => one.atUs - other.atUs);
  if (!events.some(({ kind }) => kind === "starts")) return null;
  const logLines = parseLines<LogLine>(testRun, "logs");
  return walkthroughOf(
    withFactsAsFields({ ...verdict, command: words.join(" "), commandLine, events, calls, judgedCalls, logLines }),
  );
}
