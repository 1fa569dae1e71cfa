/** Matches each read with the write that it saw, and finds the anomalies that need no search for a cycle. */

import { keyOf } from "../workloads/calls.ts";
import { identityOf } from "../workloads/sets.ts";
import type { Level } from "./levels.ts";
import type { Anomaly, Data, Transaction } from "./transaction.ts";

/** A register or a list. */
export class Key {
  readonly name: string;
  readonly initial: Version = new Version(this, null, null);
  /** The written versions, by `identityOf` their values. */
  readonly versions = new Map<unknown, Version>();
  /** For a list: the longest read, which shows the order of its versions. */
  longest: { readonly reader: Transaction; readonly versions: readonly Version[] } | null = null;

  constructor(name: string) {
    this.name = name;
  }
}

/** The state of a key after one write. */
export class Version {
  readonly key: Key;
  /** The value of a register, or the last element of a list. */
  readonly value: unknown;
  /** `null` for the initial state. */
  readonly writer: Transaction | null;
  /** The transactions whose first step at the key read this version. */
  readonly readers: Transaction[] = [];
  /** The first of the readers that then changed the key. */
  updater: Transaction | null = null;
  /** Whether the writer did not change the key again. */
  isFinal = true;
  /** Whether a read shows its place in the order of a list. */
  isPlaced = false;
  /** The number of the last read that returned it; 0 if none did. */
  lastRead = 0;

  constructor(key: Key, value: unknown, writer: Transaction | null) {
    this.key = key;
    this.value = value;
    this.writer = writer;
  }
}

/** What one transaction did, in versions. */
export type Footprint = {
  /** The version that it read at each key, where that was its first step there. */
  readonly reads: Map<Key, Version>;
  /** Its final version of each key. */
  readonly writes: Map<Key, Version>;
  /** All versions of other transactions that it read. */
  readonly seen: Version[];
};

/** The anomalies of reads, the most telling first, each with the weakest level at which Elle forbids it. */
export const readAnomalies = [
  ["unwritten-value", "uncommitted"],
  ["duplicate-elements", "uncommitted"],
  ["G1a", "committed"],
  ["G1b", "committed"],
  ["future-read", "committed"],
  ["incompatible-order", "committed"],
  ["internal", "snapshot"],
  ["lost-update", "snapshot"],
] as const satisfies readonly (readonly [string, Level["isolation"]])[];

type AnomalyName = (typeof readAnomalies)[number][0];

/** What a transaction knows of a key: the versions of its last read there, and its own writes since. */
type View = { readonly read: readonly Version[] | null; readonly written: Version[] };

/** The versions of all keys of a history. */
export class Versions {
  readonly data: Data;
  readonly keys = new Map<unknown, Key>();
  /** The transactions that took effect: those acknowledged, and those with an unknown outcome whose write was read. */
  readonly footprints = new Map<Transaction, Footprint>();
  /** The first anomaly of each kind. */
  readonly anomalies = new Map<AnomalyName, Anomaly>();
  /** A value that was written twice, so that reads cannot be matched with writes. No reads are examined then. */
  ambiguous: Version | null = null;
  #readCount = 0;

  /** @param transactions In the order of their invocations. */
  constructor(transactions: readonly Transaction[], data: Data) {
    this.data = data;
    const footprints = transactions.map((each) => [each, this.#addWrites(each)] as const);
    if (this.ambiguous !== null) return;
    for (const [each, footprint] of footprints) {
      if (each.outcome !== "ok") continue;
      this.#addReads(each, footprint);
      this.#addReader(each, footprint);
    }
    const observed = new Set<Transaction | null>();
    for (const { versions, longest } of this.keys.values()) {
      for (const { writer, lastRead } of versions.values()) if (lastRead > 0) observed.add(writer);
      for (const version of longest?.versions ?? []) version.isPlaced = true;
    }
    for (const [each, footprint] of footprints) {
      if (each.outcome === "ok" || (each.outcome === "info" && observed.has(each)))
        this.footprints.set(each, footprint);
    }
  }

  #key(name: unknown): Key {
    const key = this.keys.get(identityOf(name)) ?? new Key(keyOf(name));
    this.keys.set(identityOf(name), key);
    return key;
  }

  #addWrites(writer: Transaction): Footprint {
    const writes = new Map<Key, Version>();
    for (const [kind, name, value] of writer.steps) {
      if (kind === "r") continue;
      const key = this.#key(name);
      const twin = value === null && kind === "w" ? key.initial : key.versions.get(identityOf(value));
      // A client may repeat the values of an aborted transaction.
      if (twin !== undefined && writer.outcome === "fail") continue;
      if (twin !== undefined && twin.writer?.outcome !== "fail") this.ambiguous ??= twin;
      const previous = writes.get(key);
      if (previous !== undefined) previous.isFinal = false;
      const version = new Version(key, value, writer);
      key.versions.set(identityOf(value), version);
      writes.set(key, version);
    }
    return { reads: new Map(), writes, seen: [] };
  }

  #addReads(reader: Transaction, { reads, seen }: Footprint): void {
    const views = new Map<Key, View>();
    const own = new Set<Version>();
    for (const [kind, name, value] of reader.steps) {
      const key = this.#key(name);
      const view = views.get(key);
      if (kind !== "r") {
        const version = key.versions.get(identityOf(value)) ?? key.initial;
        own.add(version);
        if (view === undefined) views.set(key, { read: null, written: [version] });
        else view.written.push(version);
        continue;
      }
      const read = this.#resolve(reader, key, value, own);
      if (read === null) continue;
      if (view !== undefined && !this.#fits(read, view)) this.#reportInternal(reader, key, value, view);
      views.set(key, { read, written: [] });
      if (this.data === "lists") this.#extendOrder(reader, key, read);
      const last = read.at(-1) ?? key.initial;
      if (last.writer === reader) continue;
      seen.push(last);
      if (view === undefined) reads.set(key, last);
      if (!last.isFinal) this.#reportRead("G1b", reader, last);
    }
  }

  /** The versions that a read returned; `null` if it returned something impossible. */
  #resolve(reader: Transaction, key: Key, value: unknown, own: ReadonlySet<Version>): Version[] | null {
    this.#readCount += 1;
    const read: Version[] = [];
    for (const element of this.#elementsOf(value)) {
      const version = key.versions.get(identityOf(element));
      if (version === undefined || version.lastRead === this.#readCount) {
        const name = version === undefined ? "unwritten-value" : "duplicate-elements";
        this.#reportRead(name, reader, version ?? new Version(key, element, null));
        return null;
      }
      version.lastRead = this.#readCount;
      if (version.writer?.outcome === "fail") this.#reportRead("G1a", reader, version);
      if (version.writer === reader && !own.has(version)) this.#reportRead("future-read", reader, version);
      read.push(version);
    }
    return read;
  }

  #elementsOf(value: unknown): readonly unknown[] {
    if (value === null || value === undefined) return [];
    return this.data === "lists" && Array.isArray(value) ? value : [value];
  }

  /** Whether a read returned what the transaction's own earlier steps imply. */
  #fits(read: readonly Version[], { read: before, written }: View): boolean {
    if (this.data === "registers") return read[0] === (written.at(-1) ?? before?.[0]);
    const expected = [...(before ?? []), ...written];
    const start = before === null ? read.length - expected.length : 0;
    return start + expected.length === read.length && expected.every((version, at) => read[start + at] === version);
  }

  #extendOrder(reader: Transaction, key: Key, read: readonly Version[]): void {
    const { longest } = key;
    if (longest === null || read.length > longest.versions.length) key.longest = { reader, versions: read };
    if (longest === null) return;
    const at = read.findIndex((version, place) => version !== (longest.versions[place] ?? version));
    if (at === -1) return;
    const [first, second] = [longest.versions, read].map((versions) => keyOf(versions[at]?.value));
    this.#report("incompatible-order", {
      transactions: [longest.reader, reader],
      explain: (nameOf) =>
        `Two reads of key ${key.name} disagree about element ${at + 1}: ${nameOf(longest.reader)} got ${first}, and ${nameOf(reader)} got ${second}. ` +
        "A list only grows at its end, so an append was lost, or two nodes appended at the same time.",
    });
  }

  /** Registers a transaction with the versions that it read, and finds lost updates. */
  #addReader(reader: Transaction, { reads, writes }: Footprint): void {
    for (const [key, version] of reads) {
      version.readers.push(reader);
      if (!writes.has(key)) continue;
      const { updater } = version;
      if (updater === null) version.updater = reader;
      else {
        this.#report("lost-update", {
          transactions: [updater, reader],
          explain: (nameOf) =>
            `${nameOf(updater)} and ${nameOf(reader)} read the same state of key ${key.name}, and both changed it. ` +
            "One of them had to see the other's change, or abort.",
        });
      }
    }
  }

  #reportRead(name: keyof typeof readProblems, reader: Transaction, { key, value, writer }: Version): void {
    this.#report(name, {
      transactions: writer === null ? [reader] : [writer, reader],
      explain: (nameOf) =>
        `${nameOf(reader)} read ${keyOf(value)} at key ${key.name}${readProblems[name](nameOf(writer ?? reader))}`,
      about: value,
    });
  }

  #reportInternal(reader: Transaction, key: Key, value: unknown, { read, written }: View): void {
    const textOf = (versions: readonly Version[]) => {
      const values = versions.map((version) => version.value);
      return keyOf(this.data === "lists" ? values : (values.at(-1) ?? null));
    };
    this.#report("internal", {
      transactions: [reader],
      explain: (nameOf) => {
        const steps = [
          ...(read === null ? [] : [`read ${textOf(read)}`]),
          ...(written.length === 0 ? [] : [`${this.data === "lists" ? "appended" : "wrote"} ${textOf(written)}`]),
        ];
        return (
          `${nameOf(reader)} ${steps.join(" and ")} at key ${key.name}, and then read ${keyOf(value)} there. ` +
          "A transaction must see one state, changed only by its own steps."
        );
      },
    });
  }

  #report(name: AnomalyName, anomaly: Omit<Anomaly, "name">): void {
    if (!this.anomalies.has(name)) this.anomalies.set(name, { name, ...anomaly });
  }
}

/** What is wrong with a value that was read, as the end of a sentence. */
const readProblems = {
  "unwritten-value": () => ", but no client wrote it there.",
  "duplicate-elements": (writer: string) => ` twice in one list, but ${writer} appended it once.`,
  G1a: (writer: string) => `, which ${writer} wrote. But ${writer} was aborted, and so it must leave no trace.`,
  G1b: (writer: string) => `, a value from the middle of ${writer}. Others may see only its last write of a key.`,
  "future-read": () => ", which it wrote only in a later step.",
};
