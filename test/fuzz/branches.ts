/** The branches and statements of a file, each with a counter that Istanbul inserts. */

import type { FileCoverageData, Range } from "istanbul-lib-coverage";
import { createInstrumenter } from "istanbul-lib-instrument";
import { assertionsOf, contains, excerpt, offsetOf, placeOf, type Source, type Span } from "./source.ts";

/** The counters of one file, as the instrumented code keeps them in `globalThis.__coverage__`. */
export type Counters = Pick<FileCoverageData, "s" | "b">;

/** A statement, or one outcome of a branch. */
export type Site = Span & {
  /** `no else`: the false outcome of an `if` without `else`. Its span is that of the whole `if`. */
  readonly kind: "statement" | "branch" | "no else";
  readonly count: (counters: Counters) => number;
};

export type Measured = Source & { readonly sites: readonly Site[] };

/** Inserts counters into a file. */
export function instrument(source: Source): { readonly counting: Source; readonly measured: Measured } {
  const { path, text } = source;
  const instrumenter = createInstrumenter({ esModules: true, compact: false, parserPlugins: ["typescript"] });
  const counting = { path, text: instrumenter.instrumentSync(text, path) };
  const { statementMap, branchMap } = instrumenter.lastFileCoverage();
  const site = (kind: Site["kind"], { start, end }: Range, count: Site["count"]): Site => ({
    kind,
    start: offsetOf(text, start.line, start.column),
    end: offsetOf(text, end.line, end.column),
    count,
  });
  const statements = Object.entries(statementMap).map(([key, range]) =>
    site("statement", range, ({ s }) => s[key] ?? 0),
  );
  const branches = Object.entries(branchMap).flatMap(([key, { type, loc, locations }]) =>
    locations.flatMap((range, place) => {
      const count = ({ b }: Counters): number => b[key]?.[place] ?? 0;
      // Istanbul gives the true outcome the span of the whole `if`. The statements in it stand for it instead.
      if (type === "if" && place === 0) return [];
      return range.start.line === undefined ? site("no else", loc, count) : site("branch", range, count);
    }),
  );
  return { counting, measured: { ...source, sites: [...statements, ...branches] } };
}

/** What may lie between adjacent sites: the site of a declaration is only its value. */
const between = /^[; ]*((const|let) [^=]+= )?$/;

export type Unreached = { readonly place: string; readonly code: string; readonly isAssertion: boolean };

/** The code that no seed reaches, in the order of the file. Nested and adjacent sites are listed as one. */
export function unreachedOf(file: Measured, counters: Counters): readonly Unreached[] {
  const { failing } = assertionsOf(file);
  const sites = file.sites.filter(({ count }) => count(counters) === 0);
  const dead = sites
    .filter(({ kind }) => kind !== "no else")
    .toSorted((one, other) => one.start - other.start || other.end - one.end);
  const stretches: { start: number; end: number }[] = [];
  for (const { start, end } of dead) {
    const last = stretches.at(-1);
    if (last !== undefined && between.test(excerpt(file.text.slice(last.end, start))))
      last.end = Math.max(last.end, end);
    else stretches.push({ start, end });
  }
  const neverFalse = sites.filter((site) => site.kind === "no else" && !stretches.some((each) => contains(each, site)));
  const describe = (span: Span, code: string) => ({
    start: span.start,
    place: placeOf(file, span.start),
    code: excerpt(code),
    isAssertion: failing.some((each) => contains(each, span)),
  });
  const lead = (start: number): string => file.text.slice(file.text.lastIndexOf("\n", start) + 1, start).trimStart();
  return [
    ...stretches.map((span) => describe(span, `${lead(span.start)}«${file.text.slice(span.start, span.end)}»`)),
    ...neverFalse.map((span) => describe(span, `never false: ${file.text.slice(span.start, span.end)}`)),
  ]
    .toSorted((one, other) => one.start - other.start)
    .map(({ place, code, isAssertion }) => ({ place, code, isAssertion }));
}
