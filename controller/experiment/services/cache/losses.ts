/** Finds the acknowledged increments that are gone, and judges whether the cache's mode allows that. */

import type { CacheSettings } from "../../../../device/gateway/redis/settings.ts";
import { count, grouped, seconds } from "../../../base/words.ts";
import type { Verdict } from "../../../check/check.ts";
import type { Epoch } from "../../../check/epochs.ts";
import { type Cause, causeOf } from "../causes.ts";
import type { AnalysedRun, Judged, Loss } from "../findings.ts";

/** What one leader has lost. `knownUs`: when a client first reached its successor. */
export type CacheLoss = Loss & { readonly why: Cause };

/** After a heal, a board may need this long to connect to its broker again. */
const reconnectUs = 2_000_000;

/** The losses, oldest first. */
export function lossesOf(epochs: readonly Epoch[], settings: CacheSettings, run: AnalysedRun): readonly CacheLoss[] {
  // A session can still expire this long after the end of its fault.
  const aftermathUs = 1_000 * ((settings.sessionMs ?? 1_000) + 4 * run.bench.timing.electionMaxMs) + reconnectUs;
  // The cache does not use the wall clocks for its election, so a jump neither explains nor excuses a loss.
  const faulty = { ...run, faults: run.faults.filter(({ fault }) => fault.kind !== "clock-jump") };
  return epochs.flatMap(({ first, next, lost }) => {
    if (lost.length === 0) return [];
    const timesUs = lost.map(({ completedAtUs }) => completedAtUs ?? 0).sort((one, other) => one - other);
    const [board, fromUs = 0, toUs = 0, knownUs] = [
      first.board ?? "?",
      timesUs[0],
      timesUs.at(-1),
      next?.completedAtUs ?? 0,
    ];
    const why = causeOf(board, { fromUs: Math.min(fromUs, knownUs), toUs: knownUs }, aftermathUs, faulty);
    const loss = { board, fromUs, toUs, cause: why.kind === "fault" ? why.text : null, answers: lost, why, knownUs };
    return [{ ...loss, isAllowed: problemOf(loss, settings, run.isSimulated) === null }];
  });
}

/** `100 acknowledged increments are gone: pi-3 answered them from 4.00 s to 6.20 s, after its cable was cut.` */
export function lossSentence({ board, fromUs, toUs, cause, answers }: Loss): string {
  const [are, them] = answers.length === 1 ? ["is", "it"] : ["are", "them"];
  const when =
    seconds(fromUs) === seconds(toUs) ? `at ${seconds(toUs)}` : `from ${seconds(fromUs)} to ${seconds(toUs)}`;
  return `${increments(answers.length)} ${are} gone: ${board} answered ${them} ${when}, ${cause ?? "and no fault explains that"}.`;
}

/** The promise `bounded-loss`: the cache loses only what its mode allows, and gives no other wrong answer. */
export function judgeLosses(
  losses: readonly CacheLoss[],
  settings: CacheSettings,
  run: AnalysedRun,
  check: Verdict,
): Judged {
  const problems = losses.flatMap((loss) => problemOf(loss, settings, run.isSimulated) ?? []);
  const broken = problems.find(({ outcome }) => outcome === "broken");
  if (check.verdict === "invalid") {
    // A wrong answer can distort the count, but in `majority` a loss is itself the wrong answer.
    return (settings.mode === "majority" ? broken : undefined) ?? { outcome: "broken", detail: check.reason };
  }
  if (broken !== undefined) return broken;
  if (check.verdict === "unknown") return { outcome: "undecided", detail: check.reason };
  if (check.statistics.ok === 0) return { outcome: "undecided", detail: "Not decided: no client was answered." };
  if (run.experiment.workload.mix.add === 0) {
    return { outcome: "undecided", detail: 'Not decided: without "add" in the mix, there is nothing to lose.' };
  }
  return problems[0] ?? { outcome: "kept", detail: describeAllowed(losses, settings) };
}

function problemOf(loss: CacheLoss, { mode, lagMax }: CacheSettings, isSimulated: boolean): Judged | null {
  const judged = (outcome: Judged["outcome"], why: string) => ({ outcome, detail: `${lossSentence(loss)} ${why}` });
  if (mode === "majority") return judged("broken", "The mode majority allows no loss.");
  if (lagMax !== "none" && loss.answers.length > lagMax) return judged("broken", `lagMax allows ${grouped(lagMax)}.`);
  if (loss.why.kind === "fault") return null;
  if (loss.why.kind === "elsewhere")
    return judged("undecided", "Not decided: the faults of that time hit other boards.");
  return isSimulated
    ? judged("broken", "Best effort allows losses only in a fault.")
    : judged("undecided", "Not decided: on a real bench, a busy machine or network can end a leader's session too.");
}

function describeAllowed(losses: readonly CacheLoss[], { lagMax }: CacheSettings): string {
  const [only] = losses;
  if (only === undefined) return "No acknowledged increment is gone.";
  const sizes = losses.map(({ answers }) => answers.length);
  const sum = sizes.reduce((one, other) => one + other);
  const what =
    losses.length === 1
      ? lossSentence(only)
      : `${increments(sum)} are gone after ${losses.length} changes of the leader, at most ${grouped(Math.max(...sizes))} in one, each in a fault.`;
  return `${what} Best effort allows that, ${lagMax === "none" ? "without a limit" : `up to ${grouped(lagMax)} each time`}.`;
}

function increments(number: number): string {
  return count(number, "acknowledged increment");
}
