/** For tests that run experiments on real benches. */

import { expect } from "vitest";

/** The fields of `adrift run --json` that show whether the run is valid. */
type Judged = {
  readonly verdict: string;
  readonly expectations: readonly { readonly expects: string; readonly outcome: string }[];
  readonly findings: readonly unknown[];
  readonly history: { readonly ok: number };
};

const runsMax = 5;
/** A verdict on fewer answered operations is no evidence. */
const answersMin = 21;

/**
 * Repeats an experiment until the run is valid, and returns its document. A busy machine may break promises of time or answer few
 * operations, but never break a promise of safety.
 *
 * @param showsLesson whether a permitted loss has occurred, which needs a client that reached its leader before the fault
 */
export async function runUntilValid<Document extends Judged>(
  run: () => Promise<Document>,
  showsLesson: (document: Document) => boolean = () => true,
): Promise<Document> {
  for (let runs = 1; ; runs += 1) {
    const document = await run();
    const { verdict, expectations, findings, history } = document;
    const broken = expectations.filter(({ expects, outcome }) => outcome === "broken" && !expects.includes("within"));
    expect({ broken, findings }).toEqual({ broken: [], findings: [] });
    if (runs < runsMax && (verdict !== "valid" || history.ok < answersMin || !showsLesson(document))) continue;
    expect(history.ok).toBeGreaterThanOrEqual(answersMin);
    return document;
  }
}

/** Returns a function that does work, at most `workersMax` pieces at the same time. */
export function limitConcurrency(workersMax: number): <Value>(work: () => Promise<Value>) => Promise<Value> {
  let running = 0;
  const waiting: (() => void)[] = [];
  return async (work) => {
    if (running === workersMax) await new Promise<void>((resolve) => waiting.push(resolve));
    else running += 1;
    try {
      return await work();
    } finally {
      const next = waiting.shift();
      if (next === undefined) running -= 1;
      else next();
    }
  };
}
