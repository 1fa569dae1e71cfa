/**
 * Copies the values that a node can reach into plain data.
 *
 * The walk is breadth-first. So an object appears at its shortest path and as an alias elsewhere, which also ends cycles, and a
 * huge variable cannot use up the budget before the others are read. An object that equals its previous copy gets that copy again.
 */

import { Accessor, attempt, isObject, type Part, primitiveText, type Reader, type Shape } from "./reader.ts";
import type { Context, Scope } from "./scope.ts";
import { type Alias, type Composite, type Entry, opaque, type Value } from "./value.ts";

/** What the snapshots of one run share. */
export type Memory = {
  readonly reader: Reader;
  readonly closures: Context["closures"];
  /** By object: its latest copy, whose id it keeps. */
  readonly copies: WeakMap<object, Composite>;
  /** The number of ids that are taken. */
  ids: number;
};

/** An object whose parts wait to be read, or have been. */
type Draft = {
  readonly kind: "draft";
  readonly object: object;
  readonly id: number;
  readonly shape: Shape;
  readonly depth: number;
  entries: readonly DraftEntry[];
};
type DraftEntry = { readonly key: string; readonly value: string | Alias | Draft };

/** A linked list would otherwise nest deeper than a browser can copy. */
const depthMax = 24;

/** The values of one node at one moment. */
export class Snapshot {
  /** How many parts it has read. */
  #work = 0;
  readonly #memory: Memory;
  readonly #ids = new Map<object, number>();
  readonly #scopes = new Set<Scope>();
  #waiting: Draft[] = [];

  constructor(memory: Memory) {
    this.#memory = memory;
  }

  /** Whether an object has fields with data, and has not been copied yet. */
  lacks(object: object): boolean {
    const target = this.#memory.reader.unwrapped(object);
    const shape = this.#ids.has(target) ? "" : this.#memory.reader.shapeOf(target);
    return typeof shape !== "string" && shape.parts.some(({ value }) => !isMethod(value));
  }

  /** The variables of those scopes whose variables it has not returned yet. */
  take(scopes: readonly Scope[], which: "all" | "captured"): readonly Variable[] {
    const fresh = scopes.filter((scope) => !this.#scopes.has(scope));
    this.skip(fresh);
    return fresh.flatMap(variablesOf).filter(({ isCaptured }) => isCaptured || which === "all");
  }

  /** Notes scopes whose variables are shown elsewhere. */
  skip(scopes: readonly Scope[]): void {
    for (const scope of scopes) this.#scopes.add(scope);
  }

  /** The variables that a function, or the functions among the fields of an object, have captured. */
  capturedBy(value: unknown): readonly Part[] {
    if (!isObject(value)) return [];
    if (typeof value === "function") return this.take(this.#memory.closures.get(value)?.chain ?? [], "captured");
    const shape = this.#memory.reader.shapeOf(this.#memory.reader.unwrapped(value));
    return typeof shape === "string" ? [] : this.#capturedByFields(shape);
  }

  /** Copies values. After about `budget` parts, objects keep only their size. */
  copy(parts: readonly Part[], budget: number): readonly Entry[] {
    const workMax = this.#work + budget;
    const entries = this.#draftsOf(parts, 0);
    // The loop also visits the drafts that it adds.
    for (const draft of this.#waiting) {
      if (this.#work < workMax && draft.depth < depthMax)
        draft.entries = this.#draftsOf(draft.shape.parts, draft.depth + 1);
    }
    this.#waiting = [];
    return entries.map(({ key, value }) => ({ key, value: this.#finish(value) }));
  }

  #draftsOf(parts: readonly Part[], depth: number): readonly DraftEntry[] {
    this.#work += parts.length;
    return parts.map(({ key, value }) => ({ key, value: this.#draftOf(value, depth) }));
  }

  #draftOf(value: unknown, depth: number): DraftEntry["value"] {
    if (!isObject(value)) return primitiveText(value);
    if (Accessor.is(value)) return opaque.getter;
    const memory = this.#memory;
    const object = memory.reader.unwrapped(value);
    const known = this.#ids.get(object);
    if (known !== undefined) return { kind: "alias", id: known };
    const shape = this.#shapeOf(object);
    if (typeof shape === "string") return shape;
    const id = memory.copies.get(object)?.id ?? memory.ids++;
    const draft: Draft = { kind: "draft", object, id, shape, depth, entries: [] };
    this.#ids.set(object, id);
    this.#waiting.push(draft);
    return draft;
  }

  /** What a factory function returns has its state in captured variables. These count as its fields. */
  #shapeOf(object: object): Shape | string {
    const shape = this.#memory.reader.shapeOf(object);
    if (typeof shape === "string") return shape;
    const isFunction = typeof object === "function";
    if (isFunction && shape.size > 0) return shape;
    const captured = isFunction ? this.capturedBy(object) : this.#capturedByFields(shape);
    if (captured.length === 0) return isFunction ? opaque.function : shape;
    // A getter often has the name of the variable that it returns.
    const fields = shape.parts.filter(
      ({ key, value }) => !isMethod(value) || !captured.some((each) => each.key === key),
    );
    const parts = merged([...fields, ...captured.filter(({ value }) => value !== object)]);
    const size = shape.size + parts.length - shape.parts.length;
    return isFunction ? { kind: "function", name: "function", size, parts } : { ...shape, size, parts };
  }

  #capturedByFields({ kind, parts }: Shape): readonly Part[] {
    const captured: Part[] = [];
    for (const { value } of kind === "object" ? parts : []) {
      const method = Accessor.is(value) ? value.getter : value;
      if (typeof method === "function") captured.push(...this.capturedBy(method));
    }
    return captured;
  }

  #finish(draft: DraftEntry["value"]): Value {
    if (typeof draft === "string" || draft.kind === "alias") return draft;
    const { object, id, shape } = draft;
    const old = this.#memory.copies.get(object);
    const entries = draft.entries.map(({ key, value }, at) => sharedEntry(key, this.#finish(value), old?.entries[at]));
    if (old?.size === shape.size && haveSameItems(entries, old.entries)) return old;
    const copy = { kind: shape.kind, id, name: shape.name, size: shape.size, entries };
    this.#memory.copies.set(object, copy);
    return copy;
  }
}

/** A variable with its present value. */
export type Variable = Part & { readonly isCaptured: boolean; readonly isParameter: boolean };

/** The variables whose declarations have run. So none is in its temporal dead zone. */
export function variablesOf({ declarations }: Scope): readonly Variable[] {
  return [...declarations].flatMap(([{ variables, isParameter }, read]) => {
    const values = attempt(read);
    if (values === undefined) return [];
    return variables.map(({ name, isCaptured }, at) => ({ key: name, value: values[at], isCaptured, isParameter }));
  });
}

/** Parts of several scopes with unique keys. A name that returns with another value gets a number. */
export function merged(parts: readonly Part[]): readonly Part[] {
  const values = new Map<string, unknown>();
  for (const { key, value } of parts) {
    let unique = key;
    for (let number = 2; values.has(unique) && !Object.is(values.get(unique), value); number += 1)
      unique = `${key} (${number})`;
    values.set(unique, value);
  }
  return Array.from(values, ([key, value]) => ({ key, value }));
}

/** The same entries, with the old ones in place of those that equal them. */
export function shared(entries: readonly Entry[], old: readonly Entry[] = []): readonly Entry[] {
  const mixed = entries.map(({ key, value }, at) => sharedEntry(key, value, old[at]));
  return haveSameItems(mixed, old) ? old : mixed;
}

function sharedEntry(key: string, value: Value, old: Entry | undefined): Entry {
  if (old?.key !== key) return { key, value };
  const isSameAlias = isAlias(value) && isAlias(old.value) && value.id === old.value.id;
  return old.value === value || isSameAlias ? old : { key, value };
}

function haveSameItems(one: readonly Entry[], other: readonly Entry[]): boolean {
  return one.length === other.length && one.every((entry, at) => entry === other[at]);
}

function isMethod(value: unknown): boolean {
  return typeof value === "function" || Accessor.is(value);
}

function isAlias(value: Value): value is Alias {
  return typeof value !== "string" && value.kind === "alias";
}
