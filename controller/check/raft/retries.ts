/** Checks the requests that stand in the committed log more than once. Only the first entry of each may take effect. */

import { errorCodes } from "../../../device/node/message.ts";
import { type Call, endOf } from "../workloads/calls.ts";
import { answerText, commandText, storeText, valueText } from "./commands.ts";
import type { Entry } from "./logs.ts";
import { rules } from "./rules.ts";
import type { Earliest } from "./violation.ts";

/** Notes the answers that show a second effect, or that differ from the first. */
export function checkRetries(committed: readonly Entry[], calls: readonly Call[], earliest: Earliest): void {
  const callOf = new Map(calls.map((call) => [storeText({ body: call.request }), call]));
  /** By key: its value and the entries that set it. `null` after a request that a node may have skipped. */
  const keys = new Map<unknown, { readonly value: string; readonly entries: readonly Entry[] } | null>();
  const note = (call: Call, what: string, [first, ...later]: readonly Entry[]) => {
    const second = later.findLast((entry) => entry.first.event.atUs <= endOf(call));
    if (first === undefined || second === undefined) return;
    earliest.note(endOf(call), () => ({
      property: "a request takes effect once, and keeps its first answer",
      nodes: [call.node],
      problem:
        `"${commandText(first.command)}" is in the log as entry ${first.index}, and again as entry ${second.index}. ` +
        `${call.node} answered "${commandText({ body: call.request })}" with ${answerText(call)}, but ${what}.`,
      rule: rules.once,
      reports: [first.first.event, second.first.event],
    }));
  };
  for (const [text, entries] of Map.groupBy(committed, ({ command }) => storeText(command))) {
    const call = callOf.get(text);
    if (call === undefined || call.request.type === "read") continue;
    const { type, key, value, from, to } = call.request;
    const before = keys.get(key);
    if (call.outcome !== "ok" || (type === "cas" && before === null)) {
      keys.set(key, null);
      continue;
    }
    const succeeds = type === "write" || before?.value === valueText(from);
    if (succeeds === (call.answer?.type === "error"))
      note(call, `at its first entry it ${succeeds ? "succeeded" : "failed"}`, entries);
    else if (before === undefined && call.answer?.["code"] === errorCodes.preconditionFailed)
      note(call, "at its first entry it found no such key", entries);
    if (!succeeds) continue;
    const after = valueText(type === "write" ? value : to);
    keys.set(key, { value: after, entries });
    if (before == null || before.entries.length === 1 || before.value === after) continue;
    const reads = calls.filter(({ request, answer }) => answer?.type === "read_ok" && request["key"] === key);
    const stale = reads.find((read) => read.invokedAtUs > endOf(call) && answerText(read) === before.value);
    if (stale !== undefined) note(stale, `entry ${entries[0]?.index} had replaced that value`, before.entries);
  }
}
