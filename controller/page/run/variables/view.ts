/** Finds a node's values in a trace: by step, by path, and behind aliases. */

import type { TraceStep } from "../../../course/trace/trace.ts";
import {
  type Composite,
  type Entry,
  opaque,
  type TracedVariables,
  type Value,
} from "../../../course/variables/value.ts";

/** The keys that lead from a variable to one of its parts. */
export type Path = readonly string[];

/** A value that is no alias. */
export type Resolved = string | Composite;

/** Where a composite is written out. `label` is its path as code, such as `peers[n1].next`. */
export type Home = {
  readonly value: Composite;
  readonly path: Path;
  readonly label: string;
  readonly isState: boolean;
};

/** The values of a node at one moment. */
export class View {
  readonly state: readonly Entry[];
  readonly #homes = new Map<number, Home>();

  constructor({ state, calls = [] }: Pick<TracedVariables, "state"> & Partial<TracedVariables>) {
    this.state = state;
    this.#index(state, null, true);
    for (const { locals, given } of calls) this.#index([...locals, ...given], null, false);
  }

  /** Where a composite, or the one that an alias stands for, is written out. */
  homeOf(value: Value): Home | undefined {
    return typeof value === "string" ? undefined : this.#homes.get(value.id);
  }

  resolve(value: Value): Resolved {
    return typeof value === "string" || value.kind !== "alias" ? value : (this.homeOf(value)?.value ?? "…");
  }

  /** The part of the state at a path; `undefined` if there is none. */
  at(path: Path): Resolved | undefined {
    let found: Resolved | undefined;
    let entries = this.state;
    for (const step of path) {
      const entry = entries.find(({ key }) => key === step);
      if (entry === undefined) return undefined;
      found = this.resolve(entry.value);
      entries = typeof found === "string" ? [] : found.entries;
    }
    return found;
  }

  #index(entries: readonly Entry[], parent: Home | null, isState: boolean): void {
    for (const { key, value } of entries) {
      if (typeof value === "string" || value.kind === "alias") continue;
      const home = { value, path: [...(parent?.path ?? []), key], label: labelOf(parent, key), isState };
      this.#homes.set(value.id, home);
      this.#index(value.entries, home, isState);
    }
  }
}

/** The path of a part as code. Without a parent, it is a variable. */
export function labelOf(parent: Pick<Home, "value" | "label"> | null, key: string): string {
  if (parent === null) return key;
  const { label, value } = parent;
  const isField = (value.kind === "object" || value.kind === "function") && /^[#\p{L}_$][\p{L}\d_$]*$/u.test(key);
  return isField ? `${label}.${key}` : `${label}[${key}]`;
}

/** Whether a value is only code, or a tool of Adrift, such as `node` or a table of handlers. */
export function isNoise(value: Value): boolean {
  if (typeof value === "string") return Object.values<string>(opaque).includes(value);
  return value.kind === "object" && value.entries.length > 0 && value.entries.every((entry) => isNoise(entry.value));
}

/** The entries to show. A collection keeps its functions, since their number matters. */
export function shownEntries({ kind, entries }: Pick<Composite, "kind" | "entries">): readonly Entry[] {
  return kind === "object" || kind === "function" ? entries.filter(({ value }) => !isNoise(value)) : entries;
}

/** A node's state after the step with this index; `undefined` before it has started. */
export function stateAt(steps: readonly TraceStep[], at: number, node: string): readonly Entry[] | undefined {
  const isOwn = ({ turn }: TraceStep) => turn?.node === node && turn.variables !== undefined;
  const latest = steps.findLastIndex((step, index) => index <= at && isOwn(step));
  // A step without a time stands for those that were left out. The node's next turn has what they led to.
  const isStale = steps.some(({ atUs }, index) => index > latest && index <= at && atUs === undefined);
  const next = isStale ? steps.find((step, index) => index > at && isOwn(step)) : undefined;
  return next?.turn?.variables?.before ?? steps[latest]?.turn?.variables?.state;
}

/** The nodes that have variables at any step, in the order of their panels. */
export function nodesOf(steps: readonly TraceStep[]): readonly string[] {
  const nodes = new Set(steps.flatMap(({ turn }) => (turn?.variables === undefined ? [] : turn.node)));
  return (steps[0]?.panels ?? []).map(({ name }) => name).filter((name) => nodes.has(name));
}

/** The node that a step is about: the one that acts, crashes or misses a message, or else the one that acted last. */
export function subjectOf(steps: readonly TraceStep[], at: number, nodes: readonly string[]): string | undefined {
  const step = steps[at];
  const crashed = nodes.find((node) => isDown(step, node) && !isDown(steps[at - 1], node));
  const earlier = steps.findLast(({ turn }, index) => index < at && turn?.variables !== undefined)?.turn?.node;
  const lost = step?.messages.find(({ loss }) => loss !== undefined);
  return (
    [step?.turn?.node, crashed, lost?.to, earlier].find((node) => node !== undefined && nodes.includes(node)) ??
    nodes[0]
  );
}

/** Whether a node has crashed, and not restarted. */
export function isDown(step: TraceStep | undefined, node: string): boolean {
  return step?.panels.find(({ name }) => name === node)?.look === "off";
}
