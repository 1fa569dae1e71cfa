/** The exercise on linearizability: place the moment of each operation, or declare that impossible. */

import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { CourseStep } from "../../../../course/syllabus/course.ts";
import type { Bar } from "../../../cluster-view/bar-chart.ts";
import { Bars } from "../../bars/bars.tsx";
import { finishStep, noteWork, stateOfStep } from "../../progress.ts";
import { Menu, StepFrame, wayFrom } from "../../step/frame.tsx";
import { effectsOf, type Feedback, judgeImpossible, judgePlacement } from "./feedback.ts";
import { endOf, type Placement, timeOf } from "./placement.ts";
import { labelOf, puzzleOf, puzzles } from "./puzzles.ts";
import { Slider } from "./slider.tsx";

const numbers = puzzles.map((_, at) => at + 1);

/** The number of a history in an address. */
export const historyPattern = /^[1-9]\d{0,14}$/;

/** Shows the history whose number ends the address, or else the first unsolved one. */
export function Moments({ step, address }: { readonly step: CourseStep; readonly address: string }) {
  const isSolved = (each: number): boolean => stateOfStep(`${step.id} ${each}`) === "passed";
  const unsolved = numbers.find((each) => !isSolved(each));
  const number = useMemo(() => Number(address.split("/")[2] || (unsolved ?? 1)), [address]);
  const linkTo = (each: number): string => `${step.address}/${each}`;
  const hasMore = number < puzzles.length;
  useEffect(() => {
    if (unsolved === undefined) finishStep(step.id);
  }, [unsolved]);
  const noteSolved = (): void => {
    if (numbers.includes(number)) finishStep(`${step.id} ${number}`);
    noteWork(step.id);
  };
  return (
    <StepFrame
      step={step}
      besideTitle={
        <>
          <Menu key={number} label={`history ${number}${number > puzzles.length ? "" : ` of ${puzzles.length}`}`}>
            {numbers.map((each) => (
              <a key={each} href={linkTo(each)} aria-current={each === number && "step"}>
                History {each} {isSolved(each) && "✓"}
              </a>
            ))}
          </Menu>
          {unsolved === undefined && <b>✓ Done</b>}
        </>
      }
      back={number > 1 && <a href={linkTo(number - 1)}>Back</a>}
      controls={
        hasMore ? <a href={wayFrom(step, 1).href}>skip exercise</a> : <a href={linkTo(number + 1)}>one more history</a>
      }
      next={
        hasMore && (
          <a class={isSolved(number) ? "next due" : "next"} href={linkTo(number + 1)}>
            Next
          </a>
        )
      }
    >
      <Attempt key={number} number={number} onSolved={noteSolved} />
    </StepFrame>
  );
}

function Attempt({ number, onSolved }: { readonly number: number; onSolved(): void }) {
  const { task, calls, lesson } = useMemo(() => puzzleOf(number), [number]);
  const [{ placement, feedback }, show] = useState<{ placement: Placement; feedback?: Feedback }>({
    placement: new Map(),
  });
  const [words, status] = [useRef<HTMLElement>(null), useRef<HTMLParagraphElement>(null)];
  useEffect(() => words.current?.focus(), []);
  useEffect(() => {
    if (feedback !== undefined) status.current?.scrollIntoView({ block: "nearest" });
  }, [feedback]);

  function answer(judged: Feedback, keptIfRight = placement): void {
    show({ placement: judged.isRight ? keptIfRight : placement, feedback: judged });
    if (judged.isRight) onSolved();
  }

  const end = endOf(calls);
  const bars = calls.map((call): Bar => {
    const slot = placement.get(call);
    return {
      ...call,
      label: labelOf(call),
      moment: slot === undefined ? undefined : timeOf(slot),
      mark: feedback?.wrong === call ? "wrong" : undefined,
      control: <Slider {...{ call, end, placement }} onMove={(next) => show({ placement: next })} />,
    };
  });
  const changes = effectsOf(placement).filter(({ before, after }) => before !== after);
  const values = [
    { from: 0, text: "0" },
    ...changes.map(({ slot, after }) => ({ from: timeOf(slot), text: `${after}` })),
  ];
  return (
    <main class="page told tried placing" data-step={number} data-phase="act">
      <section class="step-words" aria-label="The task" tabIndex={-1} ref={words}>
        <p class="step-text">{task}</p>
      </section>
      <Bars bars={bars} end={end} row={{ name: "The stock", values }} />
      <p class="placing-answers">
        <button type="button" class="choice" onClick={() => answer(judgePlacement(calls, placement))}>
          Check my dots
        </button>
        <button type="button" class="choice" onClick={() => answer(judgeImpossible(calls), new Map())}>
          Impossible
        </button>
        <button type="button" class="quiet" onClick={() => show({ placement: new Map() })}>
          clear dots
        </button>
      </p>
      <p role="status" ref={status}>
        {feedback && <b>{feedback.isRight ? "✓ Right. " : "Not yet. "}</b>}
        {feedback?.text ?? (number === 1 && "With a keyboard, Tab chooses a bar, and the arrow keys move its dot.")}{" "}
        {feedback?.isRight && lesson}
      </p>
    </main>
  );
}
