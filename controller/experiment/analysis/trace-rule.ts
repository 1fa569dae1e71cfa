/**
 * Finds the decision of a mutant that led to a run's failure, by experiment.
 *
 * The run is repeated with the rule broken in its first decisions only, and correct afterwards. A binary search finds a
 * decision such that the failure appears if the rule is repaired after it, and does not appear if the rule is repaired
 * before it. Up to that decision, both repetitions are the original run.
 */

import { type Decision, describeDecision, withChoice } from "../../../sim/decisions.ts";
import type { Mutant } from "../../../sim/laws.ts";
import { isOnLog } from "../../check/history/log-operations.ts";
import type { Act } from "../acts.ts";
import { allParts } from "../parts.ts";
import type { SimulatedRun } from "../run-result.ts";
import { hasWrongAnswer } from "../services/check-history.ts";
import { Session, type SimulationSettings } from "../session.ts";
import type { BrokenRule, ConcludedRun } from "./conclude.ts";

/** How a run goes on. */
export type Script = {
  readonly acts?: readonly Act[];
  /** Whether it continues after its experiment, as in the page, instead of demanding liveness. */
  readonly isEndless?: boolean;
};

/** What a run with a mutant needs to be repeated, besides its experiment and its bench. */
export type Repeat = Script & { readonly mutant: Mutant; readonly createSettings: () => SimulationSettings };

type Concluded = ConcludedRun<SimulatedRun>;

/** When a run failed, and whether a repetition fails in the same way. */
type Symptom = { readonly atUs: number; readonly isIn: (run: SimulatedRun) => boolean };

/** A repaired rule changes the timing, so a repetition may show the failure this much later. */
const laterUs = 1_000_000;
/** A run with more simulation events is not repeated: the search would take minutes. */
const eventsMax = 3_000_000;

/** Adds `brokenRule` to a run that has failed. Yields after each repetition. */
export function* traceRule(concluded: Concluded, repeat: Repeat): Generator<undefined, Concluded, void> {
  const symptom = symptomOf(concluded);
  if (symptom === null) return concluded;
  const { name, consequence } = repeat.mutant;
  const decision = concluded.run.events > eventsMax ? null : yield* search(concluded, repeat, symptom);
  return { ...concluded, brokenRule: { name, consequence, decision } };
}

/** Runs a new session up to the first checkpoint at or after `untilUs`. */
export function play(session: Session, { acts = [], isEndless = false }: Script, untilUs: number): SimulatedRun {
  for (const act of acts) {
    if (act.atUs > untilUs) break;
    session.to(act.atUs);
    session.act(act);
  }
  while (session.nowUs < untilUs && (isEndless ? !session.isOver : session.isRunning)) session.advance();
  return isEndless || session.isRunning ? session.interrupt() : session.finish();
}

function* search(run: Concluded, repeat: Repeat, symptom: Symptom): Generator<undefined, BrokenRule["decision"], void> {
  let failing = attempt(run, repeat, symptom, Number.POSITIVE_INFINITY);
  yield;
  if (!failing.fails || attempt(run, repeat, symptom, 0).fails) return null;
  let harmless = 0;
  while (failing.count - harmless > 1) {
    yield;
    const middle = Math.floor((harmless + failing.count) / 2);
    const tried = attempt(run, repeat, symptom, middle);
    if (tried.fails) failing = tried;
    else harmless = middle;
  }
  if (failing.last === null) return null;
  const { atUs, board, decision } = failing.last;
  return { atUs, board, text: describeDecision(repeat.mutant.decision, decision) };
}

type Made = { readonly atUs: number; board: string | null; readonly decision: Decision };
type Attempt = { fails: boolean; count: number; last: Made | null };

/** Repeats the run with at most `countMax` broken decisions, all before the failure. */
function attempt({ experiment, bench }: Concluded, repeat: Repeat, symptom: Symptom, countMax: number): Attempt {
  const result: Attempt = { fails: false, count: 0, last: null };
  // Boards already decide while the session is constructed.
  let nowUs = (): number => 0;
  const laws = withChoice(repeat.mutant.laws, (decision) => {
    if (result.count === countMax || nowUs() > symptom.atUs) return false;
    result.count += 1;
    result.last = { atUs: nowUs(), board: null, decision };
    return true;
  });
  // A rule does not know its board. That is the first one to end its turn.
  const onTurn = (board: string): void => {
    if (result.last?.atUs === nowUs()) result.last.board ??= board;
  };
  const session = new Session(experiment, bench, { ...repeat.createSettings(), laws, onTurn }, allParts);
  nowUs = () => session.nowUs;
  result.fails = symptom.isIn(play(session, repeat, symptom.atUs + laterUs));
  return result;
}

/** A wrong answer about the same key, or else the same broken invariant, or else the same unmet demand. */
function symptomOf(concluded: Concluded): Symptom | null {
  const { violation, liveness, durationUs } = concluded.run;
  if (concluded.contradiction !== null) {
    const { atUs, wrong } = concluded.contradiction;
    const eventsOf = ({ history }: SimulatedRun) => history.filter(({ key }) => isOnLog(wrong) || key === wrong.key);
    return { atUs, isIn: (run) => hasWrongAnswer(allParts.services, concluded, eventsOf(run)) };
  }
  if (violation !== null) {
    return { atUs: violation.atUs, isIn: (run) => run.violation?.invariant === violation.invariant };
  }
  return liveness && { atUs: durationUs, isIn: (run) => run.liveness?.demand === liveness.demand };
}
