/** Mechanical changes to a file, as Stryker proposes them. */

import { createHash } from "node:crypto";
import { Instrumenter } from "@stryker-mutator/instrumenter";
import { assertionsOf, contains, offsetOf, placeOf, type Source, type Span } from "./source.ts";

export type Change = Span & {
  /** Depends on the text of the changed line and not on its number, so it outlasts edits elsewhere. */
  readonly name: string;
  readonly source: Source;
  /** `file:line`. */
  readonly place: string;
  readonly original: string;
  readonly replacement: string;
};

/** The figures in docs/performance.md were measured without these kinds. To add one, measure them again. */
const unmeasured = ["BitwiseOperator", "CallExpression"];

/** A change without its name. */
export type Edit = Span & { readonly replacement: string };

/** All changes, except those that cannot affect consensus: in assertions, and in the text of messages. */
export async function changesOf(source: Source): Promise<readonly Change[]> {
  const { path, text } = source;
  const { mutants } = await new Instrumenter(silentLogger).instrument([{ name: path, content: text, mutate: true }], {
    plugins: null,
    excludedMutations: [],
    // Stryker lists ignored changes too, and skips the slow work of inserting them into the code.
    ignorers: [{ shouldIgnore: () => "only listed" }],
  });
  const assertions = assertionsOf(source).whole;
  const edits = mutants.flatMap(({ location, mutatorName, replacement: code }): readonly Edit[] => {
    const start = offsetOf(text, location.start.line + 1, location.start.column);
    const end = offsetOf(text, location.end.line + 1, location.end.column);
    const isMessage = mutatorName === "StringLiteral" && text.slice(start, end).includes(" ");
    if (isMessage || unmeasured.includes(mutatorName) || assertions.some((each) => contains(each, { start, end })))
      return [];
    // Another operator may bind less tightly than those around it.
    const replacement = ["LogicalOperator", "ArithmeticOperator"].includes(mutatorName) ? `(${code})` : code;
    return [{ start, end, replacement }];
  });
  return named(source, edits);
}

/** Gives each edit of a file its name and place. */
export function named(source: Source, edits: readonly Edit[]): readonly Change[] {
  const { path, text } = source;
  const repeats = new Map<string, number>();
  return edits.map(({ start, end, replacement }) => {
    const original = text.slice(start, end);
    const [line = ""] = text.slice(text.slice(0, start).lastIndexOf("\n") + 1).split("\n", 1);
    const identity = [path, line.trim(), original, replacement].join("\n");
    repeats.set(identity, (repeats.get(identity) ?? 0) + 1);
    const name = hashOf(`${identity} ${repeats.get(identity)}`);
    return { name, source, place: placeOf(source, start), start, end, original, replacement };
  });
}

/** The file with the change. */
export function applied({ source: { path, text }, start, end, replacement }: Change): Source {
  return { path, text: `${text.slice(0, start)}${replacement}${text.slice(end)}` };
}

/** The files that these changes alter, with all of them applied. No two of them may overlap. */
export function changedSources(changes: readonly Change[]): readonly Source[] {
  const changed = new Map<string, Source>();
  // From the end, so that the offsets of the other changes stay valid.
  for (const change of changes.toSorted((one, other) => other.start - one.start))
    changed.set(change.source.path, applied({ ...change, source: changed.get(change.source.path) ?? change.source }));
  return [...changed.values()];
}

/** Splits changes into a few groups, in each of which no two overlap. */
export function disjointGroups(changes: readonly Change[]): readonly (readonly Change[])[] {
  const groups: Change[][] = [];
  for (const change of changes) {
    const overlaps = ({ source, start, end }: Change): boolean =>
      source.path === change.source.path && start < change.end && change.start < end;
    const group = groups.find((each) => !each.some(overlaps));
    if (group === undefined) groups.push([change]);
    else group.push(change);
  }
  return groups;
}

/** A random sample. The same seed gives nearly the same sample after the code was edited. */
export function sampleOf<Each extends Change>(changes: readonly Each[], size: number, seed: number): readonly Each[] {
  return changes
    .map((change) => ({ change, lot: hashOf(`${seed} ${change.name}`) }))
    .toSorted((one, other) => Number.parseInt(one.lot, 16) - Number.parseInt(other.lot, 16))
    .slice(0, size)
    .map(({ change }) => change);
}

function hashOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 8);
}

const never = (): boolean => false;
const silentLogger = {
  isTraceEnabled: never,
  isDebugEnabled: never,
  isInfoEnabled: never,
  isWarnEnabled: never,
  isErrorEnabled: never,
  isFatalEnabled: never,
  trace: never,
  debug: never,
  info: never,
  warn: never,
  error: never,
  fatal: never,
};
