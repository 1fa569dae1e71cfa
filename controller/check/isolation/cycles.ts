/** Names and explains a cycle of dependencies. */

import { keyOf } from "../workloads/calls.ts";
import type { Dependency, Succession } from "./dependencies.ts";
import type { Anomaly, Transaction } from "./transaction.ts";

type NameOf = (transaction: Transaction) => string;

/** How many dependencies of one path, and how many inferred orders, an explanation describes. */
const describedMax = 16;

/** The anomaly that a cycle shows. */
export function anomalyOfCycle(whole: readonly Dependency[]): Anomaly {
  const cycle = shortened(whole);
  /** The inferred orders on which the cycle rests, each with its reasons. */
  const premises = new Map<Succession, readonly Dependency[]>();
  const all = [...cycle];
  for (const dependency of all) {
    if (!("succession" in dependency) || premises.has(dependency.succession)) continue;
    const because = dependency.succession.because?.();
    if (because === undefined) continue;
    const reasons = shortened(because);
    premises.set(dependency.succession, reasons);
    all.push(...reasons);
  }
  const order = ["realtime", "process"].find((kind) => all.some((dependency) => dependency.kind === kind));
  const explain = (nameOf: NameOf) => {
    const listed = (dependencies: readonly Dependency[]) => {
      const sentences = dependencies.slice(0, describedMax).map((each) => describe(each, nameOf));
      const left = dependencies.length - sentences.length;
      return [...sentences, ...(left > 0 ? [`and so on for ${left} more`] : [])].join("; ");
    };
    const reasons = Array.from(
      premises,
      ([{ earlier, later }, because]) =>
        ` At key ${later.key.name}, ${keyOf(earlier.value)} is older than ${keyOf(later.value)}: ${listed(because)}.`,
    );
    return `${listed(cycle)}. So each would have to come before itself.${reasons.slice(0, describedMax).join("")}`;
  };
  return {
    name: `${nameOfCycle(cycle, premises.size > 0)}${order === undefined ? "" : `-${order}`}`,
    transactions: all.flatMap((dependency) => [dependency.from, dependency.to, ...witnessOf(dependency)]),
    explain,
  };
}

/** Adya's names, as Elle refines them. An inferred order counts as an `rw`: with the opposite order, a read misses a write. */
function nameOfCycle(cycle: readonly Dependency[], isInferred: boolean): string {
  const missed = cycle.filter(({ kind }) => kind === "rw").length;
  if (missed > 1) {
    const isAdjacent = cycle.some(({ kind }, at) => kind === "rw" && cycle.at(at - 1)?.kind === "rw");
    return isAdjacent ? "G2-item" : "G-nonadjacent-item";
  }
  if (missed === 1 || isInferred) return "G-single-item";
  return cycle.some(({ kind }) => kind === "wr") ? "G1c" : "G0";
}

/** Leaves out the transactions in the middle of one process, or of one list. */
function shortened(path: readonly Dependency[]): Dependency[] {
  const short: Dependency[] = [];
  for (const next of path) {
    const last = short.at(-1);
    const both = last === undefined || last.from === next.to ? null : joined(last, next);
    if (both === null) short.push(next);
    else short[short.length - 1] = both;
  }
  return short;
}

function joined(first: Dependency, second: Dependency): Dependency | null {
  if (first.kind === "process" && second.kind === "process") return { ...first, to: second.to };
  if (!("succession" in first) || second.kind !== "ww") return null;
  const { earlier, later: middle } = first.succession;
  if (!middle.isPlaced || middle !== second.succession.earlier) return null;
  return { ...first, to: second.to, succession: { earlier, later: second.succession.later } };
}

/** The transaction whose read shows the order of two appends. */
function witnessOf(dependency: Dependency): Transaction[] {
  if (dependency.kind !== "ww") return [];
  const { isPlaced, key } = dependency.succession.earlier;
  return isPlaced && key.longest !== null ? [key.longest.reader] : [];
}

function describe(dependency: Dependency, nameOf: NameOf): string {
  const [from, to] = [nameOf(dependency.from), nameOf(dependency.to)];
  switch (dependency.kind) {
    case "wr":
      return `${to} read ${keyOf(dependency.version.value)} at key ${dependency.version.key.name}, which ${from} wrote`;
    case "rw":
      return `${from} read key ${dependency.succession.later.key.name} without the change by ${to}`;
    case "ww": {
      const shown = witnessOf(dependency).map((witness) => `, as the read of ${nameOf(witness)} shows`);
      return `${to} changed key ${dependency.succession.later.key.name} after ${from}${shown.join("")}`;
    }
    case "process":
      return `one client ran ${from} and then ${to}`;
    case "realtime":
      return `${from} had its answer before ${to} began`;
    default:
      return dependency satisfies never;
  }
}
