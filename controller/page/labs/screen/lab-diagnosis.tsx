/** What a lab says about the run that it shows. */

import type { ComponentChildren } from "preact";
import type { LabFailure } from "../../../course/grade.ts";
import { Diagnosis, Problem } from "../../run/diagnosis.tsx";
import { headlineOf } from "../../run/headline.ts";
import { Place } from "../../run/place.tsx";
import type { Attempt } from "../attempt.ts";
import type { Guide } from "../guide/guide.ts";
import { withCode } from "../markdown.tsx";
import type { TabLab } from "../tab-lab.ts";
import { playedWords } from "./played-words.ts";

type LabDiagnosisProps = {
  readonly attempt: Attempt;
  readonly guide: Guide;
  /** The button for the details of a grade. */
  readonly more: ComponentChildren;
};

/** Code that does not run comes first, then a run that is taken over, then the grade. */
export function LabDiagnosis({ attempt, guide, more }: LabDiagnosisProps) {
  const { lab, player } = attempt;
  const [result, fault, trace] = [attempt.result.value, attempt.fault.value, player.trace.value];
  const explained = ({ problem, place }: Pick<LabFailure, "problem" | "place">) => (
    <>
      <Problem text={problem} /> {adviceFor(problem, lab)} <Place place={place} />
    </>
  );
  if (fault !== null) {
    const text = `Adrift could not check this code. Your next change is checked again.\n${fault}`;
    return <Diagnosis kind="stops">{text}</Diagnosis>;
  }
  const { mistake } = attempt;
  if (mistake !== null) return <Diagnosis kind="stops">{explained(mistake)}</Diagnosis>;
  if (player.isTakenOver.value) {
    const isGraded = result !== null && "results" in result && !attempt.isChecking.value;
    const grading = { checks: lab.checks, origin: player.origin, grade: isGraded ? result : null };
    const { kind, text, advice } = playedWords(trace ?? {}, grading);
    return (
      <Diagnosis kind={kind} advice={advice && withCode(advice)}>
        <Problem text={text} />
      </Diagnosis>
    );
  }
  if (result === null || "problem" in result || attempt.isRunAhead) {
    const progress = attempt.progress.value !== null && <span>Now checking "{attempt.progress.value}".</span>;
    const meanwhile =
      trace?.problem === undefined
        ? ", and this is an ordinary run of your code."
        : `: ${headlineOf(trace.problem).headline}`;
    return (
      <Diagnosis kind="waits" more={progress}>
        The checks are running{trace ? meanwhile : "."}
      </Diagnosis>
    );
  }
  const { failure } = result;
  if (failure === null) {
    return (
      <Diagnosis kind="passes" more={more}>
        Your code does all that this lab asks for{trace?.play ? ": take over, and try to break it." : "."}
      </Diagnosis>
    );
  }
  const isOtherRun = trace?.play !== undefined && trace.problem !== failure.problem && !player.isBusy.value;
  const { unwrittenNote } = guide;
  const rule = failure.rule === undefined ? guaranteeOf(failure, lab) : withCode(`Check this rule. ${failure.rule}`);
  const advice = (
    <>
      {failure.absentFields?.slice(0, 2).map(({ text, place }) => (
        <p key={text}>
          Always undefined: {withCode(text)} <Place place={place} />
        </p>
      ))}
      <p>{rule}</p>
    </>
  );
  return (
    <Diagnosis kind={unwrittenNote === null ? "fails" : "plain"} advice={advice} more={more}>
      {unwrittenNote}
      {explained(failure)}
      {isOtherRun && <small>This failure cannot be drawn, so you see another run. The details tell its story.</small>}
    </Diagnosis>
  );
}

/** The guarantee that a failure breaks, as a sentence. */
export function guaranteeOf(failure: LabFailure, { checks }: TabLab): string {
  const failed = checks.find(({ check }) => check === failure.check);
  return `The guarantee "${failed?.name}": ${failure.promise ?? failed?.promise}.`;
}

/** Explains where to get a tool of the lab that the code uses as an unknown variable. */
function adviceFor(problem: string, { task, start }: TabLab): string | undefined {
  // The second wording is Safari's.
  const name = /\w+(?= is not defined)|(?<=find variable: )\w+/.exec(problem)?.[0];
  if (name === undefined) return undefined;
  if (task.includes(`yield ${name}(`)) return `\nAdd it to your function's parameters: { …, ${name} }: Memory.`;
  const tool = new RegExp(`\\b(node|bench)\\.${name}\\b`).exec(task + start)?.[0];
  return tool && `\nDo you mean ${tool}?`;
}
