/** Measures at how many nodes each kind of request works while no fault has happened. */

import { appendTo } from "../../../../device/lists.ts";
import type { Body } from "../../../../device/node/message.ts";
import { type Call, endOf } from "../../../check/workloads/calls.ts";
import { httpRoutesOf, isHttpRequest } from "../../../check/workloads/http-calls.ts";
import type { ServedKind } from "../../plan/workloads/workload.ts";

/** The kinds to which a request belongs, the narrowest first: its type, or for HTTP its routes. */
export function kindsOf(request: Body): readonly string[] {
  const { type = "" } = request;
  return isHttpRequest(request) ? httpRoutesOf(request) : [type];
}

/** The calls of each kind. */
export function byKind(calls: readonly Call[]): ReadonlyMap<string, readonly Call[]> {
  const groups = new Map<string, Call[]>();
  for (const call of calls) for (const kind of kindsOf(call.request)) appendTo(groups, kind, call);
  return groups;
}

/** The kinds that have succeeded among these calls, which must be in the order of their ends. */
export function baselineOf(calls: readonly Call[]): readonly ServedKind[] {
  return [...byKind(calls)].flatMap(([kind, ofKind]) => {
    const byNode = Map.groupBy(ofKind, ({ node }) => node);
    const periods = [...byNode.values()].flatMap((ofNode) => periodOfService(ofNode) ?? []);
    const steady = periods.filter(({ hasFailed }) => !hasFailed);
    return periods.length === 0 ? [] : { kind, nodes: mostAtOnce(periods), steadyNodes: mostAtOnce(steady) };
  });
}

/** The same for a sample of the final reads. */
export function readBaselineOf(sample: readonly Call[]): readonly ServedKind[] {
  return baselineOf(sample).map((served) => ({ ...served, isFinal: true }));
}

/** The greatest numbers that any of these baselines has for each kind. */
export function mergeBaselines(...baselines: readonly (readonly ServedKind[])[]): readonly ServedKind[] {
  return Array.from(
    Map.groupBy(baselines.flat(), ({ kind }) => kind),
    ([kind, same]) => ({
      kind,
      nodes: Math.max(...same.map(({ nodes }) => nodes)),
      steadyNodes: Math.max(...same.map(({ steadyNodes }) => steadyNodes)),
    }),
  );
}

/** From a node's first success to its last. `hasFailed`: whether any request has failed there since the first. */
type Period = { readonly fromUs: number; readonly toUs: number; readonly hasFailed: boolean };

function periodOfService(calls: readonly Call[]): Period | null {
  const successes = calls.filter(({ outcome }) => outcome === "ok");
  const [first, last] = [successes[0], successes.at(-1)];
  if (first === undefined || last === undefined) return null;
  const fromUs = endOf(first);
  const hasFailed = calls.some(({ outcome, invokedAtUs }) => outcome !== "ok" && invokedAtUs > fromUs);
  return { fromUs, toUs: Math.max(fromUs, last.invokedAtUs), hasFailed };
}

/** A leader and its successor have both served, but not at once. */
function mostAtOnce(periods: readonly Period[]): number {
  const countAt = (atUs: number) => periods.filter(({ fromUs, toUs }) => fromUs <= atUs && atUs <= toUs).length;
  return Math.max(0, ...periods.map(({ fromUs }) => countAt(fromUs)));
}
