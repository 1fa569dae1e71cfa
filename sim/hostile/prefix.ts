/** The checks' model of logs: all logs that ever existed form one tree, and each log is a node of it. */

import type { Configuration, Entry, LogIndex, Term } from "../../device/raft/index.ts";

/** A log from its first entry on, compacted or not. Equal logs are the same object. */
export type Prefix = {
  /** The index and term of the last entry. */
  readonly index: LogIndex;
  readonly term: Term;
  /** The last entry and the log without it; `null` for the empty log. */
  readonly entry: Entry | null;
  readonly before: Prefix | null;
  /** The configuration in force at its end, and the index of that entry. */
  readonly configuration: Configuration;
  readonly configurationIndex: LogIndex;
};

/** All logs, by the index and term of their last entry, which identify a log (§3.5). */
export class Prefixes {
  readonly empty: Prefix;
  readonly #byTerm: Map<LogIndex, Prefix>[] = [];

  constructor(initial: Configuration) {
    this.empty = { index: 0, term: 0, entry: null, before: null, configuration: initial, configurationIndex: 0 };
  }

  find(index: LogIndex, term: Term): Prefix | undefined {
    return index === 0 ? this.empty : this.#byTerm[term]?.get(index);
  }

  /** Adds the log that a leader creates with a new entry. */
  add(before: Prefix, entry: Entry): Prefix {
    const { index, term } = entry;
    const isChange = entry.kind === "configuration";
    const configuration = isChange ? entry.configuration : before.configuration;
    const configurationIndex = isChange ? index : before.configurationIndex;
    const prefix = { index, term, entry, before, configuration, configurationIndex };
    this.#byTerm[term] = (this.#byTerm[term] ?? new Map()).set(index, prefix);
    return prefix;
  }
}

/** The log without its entries after `index`. */
export function upTo(log: Prefix, index: LogIndex): Prefix {
  let prefix = log;
  while (prefix.index > index && prefix.before !== null) prefix = prefix.before;
  return prefix;
}

/** Whether `log` begins with `prefix`. */
export function contains(log: Prefix, prefix: Prefix): boolean {
  return upTo(log, prefix.index) === prefix;
}

/** The last entry as `index/term`. */
export function endOf({ index, term }: { readonly index: LogIndex; readonly term: Term }): string {
  return `${index}/${term}`;
}

/** Compares entries or configurations. The core shares these objects, so they are seldom serialized. */
export function isSame(one: object | null, other: object | null): boolean {
  return one === other || JSON.stringify(one) === JSON.stringify(other);
}
