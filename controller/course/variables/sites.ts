/** What is known about a script before it runs. Each probe names one of these sites by its index. */

/** Offsets in the script without probes. */
export type Span = { readonly from: number; readonly to: number };

/** The span is the function's head. */
export type FunctionSite = Span & {
  /** `null` for a callback. */
  readonly name: string | null;
};

/** The span is what gets marked: of a statement that contains others, only the head. */
export type StatementSite = Span & {
  /** How many parameters of its function it hands to another function, if the first one is among them. A function's only statement counts as 1. */
  readonly passedOn: number;
  /** Whether it is a branch of an `if`, and no further `if`. */
  readonly isBranch: boolean;
};

/** Variables that come into being together. */
export type DeclarationSite = {
  readonly isParameter: boolean;
  /** `isCaptured`: a function inside the variable's scope uses it, so it may outlast its call. */
  readonly variables: readonly { readonly name: string; readonly isCaptured: boolean }[];
};

/** The sites of one script. */
export type Sites = {
  readonly functions: readonly FunctionSite[];
  readonly statements: readonly StatementSite[];
  readonly declarations: readonly DeclarationSite[];
};

/** What a script with probes needs beside its code. */
export type Probes = Sites & {
  /** The text of a site. */
  textOf(span: Span): string;
  /** The learner's line at an offset of a site, such as `raft.ts:12`. */
  placeAt(offset: number): string | null;
  /** The column that a position had before the probes were inserted. Lines and columns count from 1. */
  plainColumn(line: number, column: number): number;
};

/** The name of the function with which such a script opens its outermost scope. */
export const probeHook = "adriftLoad";
