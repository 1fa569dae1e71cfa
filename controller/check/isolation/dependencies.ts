/**
 * Which transaction must come before which, at one level: Adya's serialization graph, as Elle derives it. The level is
 * violated if the graph has a cycle.
 */

import { countBelow } from "../linearizability/sorted.ts";
import { Graph, type Path, type Vertex } from "./graph.ts";
import { isAtLeast, type Level } from "./levels.ts";
import type { Transaction } from "./transaction.ts";
import type { Key, Version, Versions } from "./versions.ts";

/** Two versions of a key in their order. */
export type Succession = {
  readonly earlier: Version;
  readonly later: Version;
  /** The dependencies that imply the order; missing if a read shows it. */
  readonly because?: () => readonly Dependency[];
};

/**
 * Why one transaction comes before another. `ww`: the other one overwrote its write. `wr`: the other one read its write.
 * `rw`: it read a state from before the other one's write. `process`: one process ran both, in this order. `realtime`:
 * it had its answer before the other one began.
 */
export type Reason =
  | { readonly kind: "ww" | "rw"; readonly succession: Succession }
  | { readonly kind: "wr"; readonly version: Version }
  | { readonly kind: "process" | "realtime" };

/** `from` comes before `to`. */
export type Dependency = Reason & { readonly from: Transaction; readonly to: Transaction };

type Point = Vertex<Transaction, Reason>;

/**
 * When a transaction took its snapshot, and when it committed. They are two points only under snapshot isolation, which
 * thereby allows exactly the cycles with two `rw` in a row (Cerone and Gotsman, "Analysing Snapshot Isolation").
 */
export type Span = { readonly start: Point; readonly commit: Point };

/** The graph of dependencies. */
export class Dependencies {
  readonly graph = new Graph<Transaction, Reason>();
  readonly spans = new Map<Transaction, Span>();
  readonly #level: Level;
  readonly #successors = new Map<Version, Set<Version>>();
  /** A point after all readers of a version, so that they need no edge to each of its successors. */
  readonly #afterReaders = new Map<Version, Point>();

  /**
   * Adds what the reads show. From snapshot isolation on, `versions` must be free of lost updates.
   *
   * @param writesFollowReads Whether a write is newer than what its transaction read there, even below snapshot isolation.
   */
  constructor(versions: Versions, level: Level, writesFollowReads: boolean) {
    this.#level = level;
    for (const transaction of versions.footprints.keys()) {
      const start = this.graph.add(transaction);
      const commit = level.isolation === "snapshot" ? this.graph.add(transaction) : start;
      if (commit !== start) start.edges.push({ to: commit, label: null });
      this.spans.set(transaction, { start, commit });
    }
    if (isAtLeast(level, "committed")) {
      for (const [reader, { seen }] of versions.footprints) {
        for (const version of seen) this.#add(version.writer, reader, { kind: "wr", version });
      }
    }
    for (const key of versions.keys.values()) this.#addOrderOf(key);
    if (versions.data === "registers" && (writesFollowReads || isAtLeast(level, "snapshot")))
      this.#addUpdates(versions);
    if (level.order !== "none") this.#addProcesses();
    if (level.order === "realtime") this.#addRealTime();
  }

  /** Adds what follows from the order of two versions. Returns whether that order is new. */
  addSuccession(succession: Succession): boolean {
    const { earlier, later } = succession;
    const successors = this.#successors.get(earlier) ?? new Set();
    const span = later.writer === null ? undefined : this.spans.get(later.writer);
    if (span === undefined || earlier === later || successors.has(later)) return false;
    this.#successors.set(earlier, successors.add(later));
    this.#add(earlier.writer, later.writer, { kind: "ww", succession });
    if (!isAtLeast(this.#level, "snapshot")) return true;
    const { readers, updater } = earlier;
    const edge = { to: span.commit, label: { kind: "rw", succession } } as const;
    if (updater !== null && updater !== later.writer) this.spans.get(updater)?.start.edges.push(edge);
    if (readers.length > (updater === null ? 0 : 1)) this.#pointAfterReaders(earlier).edges.push(edge);
    return true;
  }

  /** A short cycle; `null` only if there is none. */
  cycle(): readonly Dependency[] | null {
    const path = this.graph.shortCycle();
    return path === null ? null : dependenciesOn(path);
  }

  #add(from: Transaction | null, to: Transaction | null, label: Reason): void {
    if (from === null || to === null || from === to) return;
    const start = this.spans.get(to)?.start;
    if (start !== undefined) this.spans.get(from)?.commit.edges.push({ to: start, label });
  }

  /** Leaves out the updater, which would otherwise come before its own write. */
  #pointAfterReaders(version: Version): Point {
    const known = this.#afterReaders.get(version);
    if (known !== undefined) return known;
    const point = this.graph.add(null);
    for (const reader of version.readers) {
      if (reader !== version.updater) this.spans.get(reader)?.start.edges.push({ to: point, label: null });
    }
    this.#afterReaders.set(version, point);
    return point;
  }

  /** The longest read of a list orders its elements. All other versions are newer than its last, or than the initial one. */
  #addOrderOf({ initial, longest, versions }: Key): void {
    let earlier = initial;
    for (const later of longest?.versions ?? []) if (this.addSuccession({ earlier, later })) earlier = later;
    for (const later of versions.values()) if (later.isFinal && !later.isPlaced) this.addSuccession({ earlier, later });
  }

  #addUpdates({ footprints }: Versions): void {
    for (const { reads, writes } of footprints.values()) {
      for (const [key, earlier] of reads) {
        const later = writes.get(key);
        if (later !== undefined && earlier.isFinal) this.addSuccession({ earlier, later });
      }
    }
  }

  #addProcesses(): void {
    const last = new Map<string, Transaction>();
    for (const transaction of this.spans.keys()) {
      this.#add(last.get(transaction.process) ?? null, transaction, { kind: "process" });
      if (transaction.outcome === "ok") last.set(transaction.process, transaction);
    }
  }

  /** A chain of one point for each answer stands for all pairs of transactions. */
  #addRealTime(): void {
    const answered = [...this.spans.keys()]
      .filter(({ outcome }) => outcome === "ok")
      .sort((one, other) => one.completedAt - other.completedAt);
    const moments: Point[] = [];
    for (const transaction of answered) {
      const edge = { to: this.graph.add(null), label: null };
      this.spans.get(transaction)?.commit.edges.push(edge);
      moments.at(-1)?.edges.push(edge);
      moments.push(edge.to);
    }
    const times = answered.map(({ completedAt }) => completedAt);
    for (const [{ invokedAt }, { start }] of this.spans) {
      moments[countBelow(times, invokedAt) - 1]?.edges.push({ to: start, label: { kind: "realtime" } });
    }
  }
}

/** The dependencies along a path, in its direction. */
export function dependenciesOn(path: Path<Transaction, Reason>): Dependency[] {
  const dependencies: Dependency[] = [];
  let last = path;
  for (let part = path.before; part !== null; part = part.before) {
    const [from, to] = [part.end.owner, last.end.owner];
    if (from === null || to === null) continue;
    if (last.label !== null) dependencies.push({ ...last.label, from, to });
    last = part;
  }
  return dependencies.reverse();
}
