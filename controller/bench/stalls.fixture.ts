/** The only way in which tests repeat something: it missed a deadline, and recorded a stall of this machine that explains it. */

import { expect } from "vitest";
import { MachineStalls } from "../experiment/analysis/machine-stalls.ts";
import { watchMachine } from "../tester/run/machine-watch.ts";

/** What did not happen in time, and the recorded stall that explains it, if there is one. */
export type Miss = { readonly what: string; readonly stall: string | undefined };

/** A deadline that an attempt has missed. */
export type MissedDeadline = {
  readonly what: string;
  /** How much time the machine's stalls must have taken to explain it, such as an election timeout. */
  readonly slackMs: number;
  /** A stall that explains it, if the attempt has recorded one by its own means. */
  readonly stall?: string | undefined;
};

/** The fields of `adrift run --json` that show whether the run is evidence. */
export type JudgedRun = {
  readonly verdict: string;
  readonly caveats: readonly string[];
  readonly expectations: readonly { readonly expects: string; readonly outcome: string; readonly detail: string }[];
  readonly findings: readonly unknown[];
  readonly history: { readonly ok: number };
  readonly hardware?: { readonly failure: { readonly detail: string } | null };
};

const attemptsMax = 5;
/** A verdict on fewer answered operations is no evidence. */
const answersMin = 21;

/** Returns the first result without a miss. An attempt that throws is never repeated, so assert safety inside it. */
export async function repeatAfterStall<Result>(
  attempt: () => Promise<Result>,
  missOf: (result: Result) => Miss | null,
): Promise<Result> {
  for (let attempts = 1; ; attempts += 1) {
    const result = await attempt();
    const miss = missOf(result);
    if (miss === null) return result;
    if (miss.stall === undefined) throw new Error(`${miss.what} No recorded stall explains it.`);
    if (attempts === attemptsMax) throw new Error(`${miss.what} All ${attempts} attempts stalled. ${miss.stall}`);
    // The console of Vitest may hide or decorate the output of tests that pass.
    process.stdout.write(`\nREPEATED: ${expect.getState().testPath}: ${miss.what} ${miss.stall}\n`);
  }
}

/** The sentence about stalls in the output or the caveats of `adrift run` or `adrift test`. */
export function stallIn(...texts: readonly string[]): string | undefined {
  return /This machine stalled or was overloaded for [\d.,]+ s\./.exec(texts.join("\n"))?.[0];
}

/** The miss in the text that `adrift test` prints, if its verdict is unknown. */
export function missOfTestRun(printed: string): Miss | null {
  const text = printed.replaceAll(/\s+/g, " ");
  const what = /\bUNKNOWN .*/.exec(text)?.[0];
  if (what === undefined) return null;
  return { what, stall: text.includes("stalls of this machine may be the cause") ? stallIn(text) : undefined };
}

/**
 * Runs an experiment that must be valid, and returns its document.
 *
 * @param showsLesson whether a permitted loss has occurred, which needs a client that reached its leader before the fault
 */
export function validRun<Document extends JudgedRun>(
  run: () => Promise<Document>,
  showsLesson: (document: Document) => boolean = () => true,
): Promise<Document> {
  return repeatAfterStall(run, (document: Document): Miss | null => {
    const { verdict, caveats, expectations, findings, history, hardware } = document;
    expect(verdict, JSON.stringify({ expectations, findings, caveats })).not.toBe("invalid");
    const stall = stallIn(...caveats);
    if (verdict !== "valid") {
      const open = expectations.filter(({ outcome }) => outcome === "undecided");
      const reasons = open.map(({ expects, detail }) => `${expects}: ${detail}`);
      if (hardware?.failure) reasons.push(hardware.failure.detail);
      const what = [`The run is ${verdict}.`, ...reasons].join(" ");
      // The judge has compared the times of the stalls with those of the deadlines.
      return { what, stall: what.includes("this machine stalled") ? stall : undefined };
    }
    expect(history.ok, "answered operations").toBeGreaterThanOrEqual(answersMin);
    return showsLesson(document) ? null : { what: "The permitted loss did not occur.", stall };
  });
}

/**
 * Records this machine's stalls while `attempt` runs. The processes under test must descend from this one: then the time in
 * which they block themselves, or crowd out each other, is no stall.
 *
 * @param attempt returns the deadline that it missed, or `null`
 */
export async function expectInTime(attempt: () => Promise<MissedDeadline | null>): Promise<void> {
  async function watched(): Promise<Miss | null> {
    const { watch, stop } = watchMachine({ runUs: () => performance.now() * 1_000 });
    const missed = await attempt().finally(stop);
    watch.tick();
    const { lostUs, sentence } = new MachineStalls({ stalls: watch.stalls, beganAtUs: 0 });
    return missed && { what: missed.what, stall: lostUs > missed.slackMs * 1_000 ? sentence : missed.stall };
  }
  await repeatAfterStall(watched, (miss: Miss | null) => miss);
}
