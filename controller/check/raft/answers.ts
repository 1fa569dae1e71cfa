/**
 * Checks the committed log against what the clients of `lin-kv` saw. No two of their writes and swaps are the same,
 * so an entry names its request even if nodes forward it under another name or number.
 */

import { type Call, endOf } from "../workloads/calls.ts";
import type { Boot, Reports } from "./boots.ts";
import { answerText, commandText, storeText, valueText } from "./commands.ts";
import { type Entry, entryText } from "./logs.ts";
import { rules } from "./rules.ts";
import type { Earliest } from "./violation.ts";

const absent = "no value";

/** Notes the violations. `calls` must have every request that was sent. */
export function checkAnswers(
  reports: Reports,
  committed: readonly Entry[],
  calls: readonly Call[],
  earliest: Earliest,
): void {
  const note = (call: Call, problem: string, entry?: Entry) =>
    earliest.note(Math.max(endOf(call), entry?.commit?.step.event.atUs ?? 0), () => ({
      property: "the committed log explains the answers",
      nodes: [call.node],
      problem: `${call.node} answered "${commandText({ body: call.request })}" with ${answerText(call)}, but ${problem}.`,
      rule: rules.answer,
      reports: entry === undefined ? [] : [entry.first.event],
    }));
  const changes = committed.filter(({ command }) => storeText(command) !== null && command?.body.type !== "read");
  const entriesOf = Map.groupBy(changes, ({ command }) => storeText(command));
  const callOf = new Map(calls.map((call) => [storeText({ body: call.request }), call]));
  const boots = [...reports.boots.values()].flat();
  const runEndUs = boots.reduce((last, { endUs }) => Math.max(last, endUs), 0);
  const { handlerUs, reportUs } = reports.slack;
  /** A crash or the end of the run may have cut off the report of its commit. */
  const mayBeCutOff = (call: Call) => {
    const lastUs = committed.at(-1)?.first.event.atUs ?? 0;
    const untilUs = endOf(call) + handlerUs + reportUs;
    const endsEarly = ({ endUs, awaits }: Boot) =>
      endUs >= call.invokedAtUs && (endUs <= untilUs || awaits.isUnfinishedSince(untilUs));
    return lastUs <= untilUs && (runEndUs <= untilUs || boots.some(endsEarly));
  };

  /** By key: the values that it may have now, and all that it may ever have had. */
  const keys = new Map<string, { now: Set<string>; readonly ever: Set<string> }>();
  const stateOf = ({ request }: Call) => {
    const state = keys.get(valueText(request["key"])) ?? { now: new Set([absent]), ever: new Set([absent]) };
    keys.set(valueText(request["key"]), state);
    return state;
  };
  /** Of the acknowledged changes so far that stand in the log once, the one that was requested last. */
  let latest: Call | null = null;
  for (const entry of changes) {
    const call = callOf.get(storeText(entry.command));
    if (call === undefined) {
      noteInvented(entry, earliest);
      continue;
    }
    // A node may skip a repeated request, and one that its client has given up.
    const isCertain = call.outcome === "ok" && entriesOf.get(storeText(entry.command))?.length === 1;
    const state = stateOf(call);
    if (call.outcome === "fail" && isEffective(call, state.now)) noteRefused(call, entry, earliest);
    const after = valuesAfter(call, state.now, isCertain);
    if (after.size === 0) note(call, `before ${entryText(entry)} the key has ${[...state.now].join(" or ")}`, entry);
    else state.now = after;
    for (const value of after) state.ever.add(value);
    if (!isCertain || call.answer?.type === "error") continue;
    if (latest !== null && latest.invokedAtUs > endOf(call)) {
      note(call, `the log has it behind "${commandText({ body: latest.request })}", which was requested later`, entry);
    }
    if (latest === null || call.invokedAtUs > latest.invokedAtUs) latest = call;
  }

  for (const call of calls) {
    const { request, answer, outcome } = call;
    if (outcome !== "ok" || answer === null || answer.type === "error") continue;
    const isRead = request.type === "read";
    const isExplained = isRead
      ? answer["value"] === null || stateOf(call).ever.has(valueText(answer["value"]))
      : entriesOf.has(storeText({ body: request }));
    if (isExplained || mayBeCutOff(call)) continue;
    note(
      call,
      isRead
        ? "no entry that is reported as committed gives the key this value"
        : "no node has reported an entry with it as committed",
    );
  }
}

/** The values that a key may have after a change. None, if no value before it fits the answer. */
function valuesAfter({ request, answer }: Call, before: ReadonlySet<string>, isCertain: boolean): Set<string> {
  const from = valueText(request["from"]);
  const applies = request.type === "write" || before.has(from);
  const changed = applies ? [valueText(request.type === "write" ? request["value"] : request["to"])] : [];
  if (!isCertain) return new Set([...before, ...changed]);
  return new Set(answer?.type === "error" ? [...before].filter((value) => value !== from) : changed);
}

/** Whether a change takes effect, whichever of these values the key has. */
function isEffective({ request }: Call, before: ReadonlySet<string>): boolean {
  return request.type === "write" || [...before].every((value) => value === valueText(request["from"]));
}

function noteRefused(call: Call, entry: Entry, earliest: Earliest): void {
  const { event } = entry.commit?.step ?? entry.first;
  earliest.note(Math.max(endOf(call), event.atUs), () => ({
    property: "a refused request is never committed",
    nodes: [...new Set([call.node, event.node])],
    problem:
      `${call.node} answered "${commandText({ body: call.request })}" with ${answerText(call)}, which guarantees that the request ` +
      `has no effect, now or later. But it was committed: ${event.node} commits ${entryText(entry)}.`,
    rule: rules.refuse,
    reports: [entry.first.event, event],
  }));
}

function noteInvented(entry: Entry, earliest: Earliest): void {
  const { event } = entry.first;
  earliest.note(event.atUs, () => ({
    property: "the committed log explains the answers",
    nodes: [event.node],
    problem: `${event.node} reports ${entryText(entry)}, which no client has requested. Is it left from an earlier run?`,
    rule: rules.answer,
    reports: [event],
  }));
}
