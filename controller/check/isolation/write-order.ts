/**
 * Infers the order of writes that no read shows, as with registers. From snapshot isolation on, what a transaction
 * reads or writes at a key is no older than what an earlier transaction read or wrote there.
 *
 * Every inferred order is certain. Not all are found: deciding serializability is NP-complete (Papadimitriou, 1979).
 */

import { countBelow } from "../linearizability/sorted.ts";
import { type Dependencies, type Dependency, dependenciesOn, type Span } from "./dependencies.ts";
import type { Level } from "./levels.ts";
import type { Transaction } from "./transaction.ts";
import type { Footprint, Key, Version, Versions } from "./versions.ts";

/** How many edges a search follows from one transaction. */
const stepsEach = { min: 6, max: 192 };
/** How many all searches may follow. It grows with the history, so that unrelated transactions cannot hide an anomaly. */
const stepsMax = { base: 5_000_000, perTransaction: 64 * stepsEach.max };

/** How many concurrent versions real time puts directly before another. */
const predecessorsMax = 16;

/**
 * Adds inferred orders to `dependencies` until they form a cycle.
 *
 * @returns that cycle; `null` if no more orders are found; `unfinished` if the limit of steps is reached first
 */
export function cycleByInference(
  versions: Versions,
  dependencies: Dependencies,
  { order }: Level,
): readonly Dependency[] | "unfinished" | null {
  const { footprints, keys } = versions;
  const budget = stepsMax.base + stepsMax.perTransaction * footprints.size;
  if (order !== "none") inferFromProcesses(footprints, dependencies);
  if (order === "realtime") for (const key of keys.values()) inferFromRealTime(key, footprints, dependencies);
  // The searches deepen round by round, since short reasons make a better explanation.
  for (let steps = stepsEach.min, spent = 0; ; steps = Math.min(steps * 2, stepsEach.max)) {
    const cycle = dependencies.cycle();
    if (cycle !== null) return cycle;
    spent += steps * footprints.size;
    if (spent > budget) return "unfinished";
    let added = 0;
    for (const [writer, span] of dependencies.spans) {
      added += inferFromPaths(writer, span, steps, footprints, dependencies);
    }
    if (added === 0 && steps === stepsEach.max) return null;
  }
}

type Footprints = ReadonlyMap<Transaction, Footprint>;

/** A transaction that read or wrote a version. */
type Use = { readonly version: Version; readonly by: Transaction };

/** Orders two versions, given why the use of the first came before that of the second. */
function infer(dependencies: Dependencies, first: Use, second: Use, between: () => readonly Dependency[]): boolean {
  const [earlier, later] = [first.version, second.version];
  if (earlier.isPlaced || later.isPlaced || earlier.writer === null) return false;
  const because = () => [...readOf(first), ...between(), ...readOf(second)];
  return dependencies.addSuccession({ earlier, later, because });
}

function readOf({ version, by }: Use): Dependency[] {
  return version.writer === null || version.writer === by
    ? []
    : [{ kind: "wr", version, from: version.writer, to: by }];
}

function inferFromProcesses(footprints: Footprints, dependencies: Dependencies): void {
  const processes = new Map<string, Map<Key, Use>>();
  for (const [by, { reads, writes }] of footprints) {
    const last = processes.get(by.process) ?? new Map<Key, Use>();
    processes.set(by.process, last);
    for (const [key, version] of [...reads, ...writes]) {
      const [first, second] = [last.get(key), { version, by }];
      if (first !== undefined && first.by !== by) {
        infer(dependencies, first, second, () => [{ kind: "process", from: first.by, to: by }]);
      }
      if (by.outcome === "ok") last.set(key, second);
    }
  }
}

/** One version is older than another if its first use had ended before the other's last use began. */
function inferFromRealTime({ versions }: Key, footprints: Footprints, dependencies: Dependencies): void {
  const periods: { readonly version: Version; readonly first: Transaction; readonly last: Transaction }[] = [];
  for (const version of versions.values()) {
    const { writer, readers, isFinal, isPlaced } = version;
    if (writer === null || !isFinal || isPlaced || !footprints.has(writer)) continue;
    const first = readers.reduce((one, other) => (other.completedAt < one.completedAt ? other : one), writer);
    const last = readers.reduce((one, other) => (other.invokedAt > one.invokedAt ? other : one), writer);
    periods.push({ version, first, last });
  }
  periods.sort((one, other) => one.first.completedAt - other.first.completedAt);
  const times = periods.map(({ first }) => first.completedAt);
  for (const { version, last } of periods) {
    const end = countBelow(times, last.invokedAt);
    // A version that is older than one of the predecessors needs no edge of its own.
    let coveredBefore = Number.NEGATIVE_INFINITY;
    for (const older of periods.slice(Math.max(0, end - predecessorsMax), end).reverse()) {
      if (older.first.completedAt < coveredBefore) break;
      if (older.version === version) continue;
      coveredBefore = Math.max(coveredBefore, older.last.invokedAt);
      const between = (): Dependency[] => [{ kind: "realtime", from: older.first, to: last }];
      infer(dependencies, { version: older.version, by: older.first }, { version, by: last }, between);
    }
  }
}

/** Orders the writes of a transaction before the versions of those that follow it closely. Returns how many are new. */
function inferFromPaths(
  writer: Transaction,
  { start, commit }: Span,
  steps: number,
  footprints: Footprints,
  dependencies: Dependencies,
): number {
  const written = [...(footprints.get(writer)?.writes.values() ?? [])].filter(({ isPlaced }) => !isPlaced);
  if (written.length === 0) return 0;
  let added = 0;
  for (const source of new Set([commit, start])) {
    dependencies.graph.explore(source, steps, (path) => {
      const by = path.end.owner;
      if (by === null || by === writer) return "follow";
      const footprint = footprints.get(by);
      // Two writers of a key never overlap, so any path orders them. A reader sees only what committed before it started.
      const isVisible = source === commit && path.end === dependencies.spans.get(by)?.start;
      for (const version of written) {
        const read = isVisible ? footprint?.reads.get(version.key) : undefined;
        const later = read ?? footprint?.writes.get(version.key);
        if (later === undefined) continue;
        if (infer(dependencies, { version, by: writer }, { version: later, by }, () => dependenciesOn(path)))
          added += 1;
      }
      return "follow";
    });
  }
  return added;
}
