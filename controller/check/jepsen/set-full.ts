/** Jepsen's model `set-full`: which elements became stable, which were lost, and how long that took. */

import { quantilesOf } from "../../base/quantiles.ts";
import { show } from "../history/history.ts";
import { type Element, invented, isLost, missed, remarkOnFailed, type SetTrace, traceSet } from "./elements.ts";
import type { JepsenOperation } from "./event.ts";
import type { Figures, Finding, Model, ModelOptions } from "./model.ts";
import { anomaly, certainAt } from "./reads.ts";

const name = "set-full";

/** A set that starts empty and only grows. It is never inferred, as `set` has the same operations. */
export const setFull: Model = { name, fits: () => false, check, figuresOf };

function check(operations: readonly JepsenOperation[], { linearizable = false }: ModelOptions): Finding {
  const trace = traceSet(operations);
  const lost = trace.elements.find(isLost);
  if (lost?.lastMiss !== undefined) return missed(name, "lost", lost, lost.lastMiss);
  if (trace.unexpected[0] !== undefined) return invented(name, trace.unexpected[0]);
  for (const element of trace.elements) {
    const { add, possibleAdd, known, lastMiss, duplicated } = element;
    if (duplicated) return anomaly(name, `duplicated: a read returned ${show(add.value)} twice.`, [add, duplicated]);
    if (linearizable && lastMiss) return missed(name, "stale", element, lastMiss);
    if (linearizable && certainAt(known) < (possibleAdd?.invokePosition ?? Infinity)) {
      return anomaly(name, `failed-add: a read returned ${show(add.value)}, although its add failed.`, [add, known]);
    }
  }
  if (stableOf(trace).length === 0) {
    const reason = "No element is stable or lost. End the test with a read that follows an acknowledged add.";
    return { name, verdict: "unknown", reason, operations: [] };
  }
  const rule = linearizable
    ? "No element is lost or stale."
    : "No element is lost. Only --linearizable forbids stale ones.";
  return { name, verdict: "valid", reason: rule + remarkOnFailed(trace.elements), operations: [] };
}

/** The elements of the last read. A read that ended before an add began shows nothing about its element. */
function stableOf({ elements, reads }: SetTrace): readonly Element[] {
  return elements.filter(
    ({ add, lastPresent }) =>
      lastPresent && lastPresent === reads.findLast((read) => certainAt(read) > add.invokePosition),
  );
}

function figuresOf(keys: readonly (readonly JepsenOperation[])[]): Figures {
  const traces = keys.map(traceSet);
  const all = traces.flatMap(({ elements }) => elements);
  const stable = traces.flatMap(stableOf);
  const lost = all.filter(isLost);
  return {
    counts: {
      attempted: all.length,
      stable: stable.length,
      lost: lost.length,
      "never-read": all.length - stable.length - lost.length,
      stale: stable.filter(({ lastMiss }) => lastMiss !== undefined).length,
      duplicated: all.filter(({ duplicated }) => duplicated !== undefined).length,
      unexpected: traces.flatMap(({ unexpected }) => unexpected).length,
    },
    latenciesMs: {
      stable: quantilesOf(stable.flatMap(({ known, lastMiss }) => latencyMs(known, lastMiss) ?? [])),
      lost: quantilesOf(lost.flatMap(({ known, lastPresent }) => latencyMs(known, lastPresent) ?? [])),
    },
  };
}

/** From the end of `known` until just after `read` began, rounded down as in Jepsen; `null` without times. */
function latencyMs({ completedAtNs }: JepsenOperation, read: JepsenOperation | undefined): number | null {
  if (completedAtNs === null || read?.invokedAtNs === null) return null;
  return read === undefined ? 0 : Math.floor(Math.max(0, read.invokedAtNs + 1 - completedAtNs) / 1e6);
}
