/** A learner's variables as plain data in a trace. */

/** What a node held after a turn. Turns share the values that have not changed. */
export type TracedVariables = {
  /** The variables that outlast the turn: those of the node's function, and then those of its file. */
  readonly state: readonly Entry[];
  /** The state after the node's previous turn, even if it has crashed since. Absent at its first start. */
  readonly before?: readonly Entry[];
  /** The functions that ran. The one that made the turn's decision is first. */
  readonly calls: readonly TracedCall[];
};

/** One call of a learner's function. Its values are those at the end of the turn. */
export type TracedCall = {
  readonly name: string;
  readonly place: string | null;
  /** The variables that it has declared, and its result. */
  readonly locals: readonly Entry[];
  /** Its parameters, and what it has captured of an earlier call. */
  readonly given: readonly Entry[];
};

/** A variable, field or item. Its key is unique among its siblings. */
export type Entry = { readonly key: string; readonly value: Value };

/** A string is the text of a value without parts, such as `3`, `"n1"` or `100 ms timer`. */
export type Value = string | Composite | Alias;

/** A value with parts. Those of a function are the variables that it has captured. */
export type Composite = {
  readonly kind: "object" | "list" | "map" | "set" | "function";
  /** The same for one object throughout a run. */
  readonly id: number;
  /** Its class. Empty for a plain object or list. */
  readonly name: string;
  /** The number of its parts. If that is large, `entries` has only the first and the last ones, or none. */
  readonly size: number;
  readonly entries: readonly Entry[];
};

/** A further reference to a composite of the same turn. The composite itself is at its shortest path. */
export type Alias = { readonly kind: "alias"; readonly id: number };

/** The texts of values that are no data. They are shown only where they replace data, or are replaced by it. */
export const opaque = { function: "function", getter: "getter", library: "part of Adrift" } as const;

/** The key of a call's result among its locals. No variable can have this name. */
export const resultKey = "return";

/** The text of a timer of `node.after`. */
export function timerText(ms: number, end?: "fired" | "cancelled"): string {
  return `${Math.ceil(ms)} ms timer${end === undefined ? "" : `, ${end}`}`;
}

/** Whether `timerText` has made this value. */
export function isTimer(value: Value | undefined): boolean {
  return typeof value === "string" && /^-?\d+ ms timer/.test(value);
}
