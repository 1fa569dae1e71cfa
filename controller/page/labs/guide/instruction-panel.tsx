/** The current instruction of a lab, with the buttons for more help. */

import type { ComponentChildren } from "preact";
import { listed } from "../../../base/words.ts";
import { StuckNote } from "../earlier-steps.tsx";
import { Markdown, withCode } from "../markdown.tsx";
import type { Guide, Panel } from "./guide.ts";

type Props = { readonly guide: Guide };

/** Stands above the learner's code. */
export function InstructionPanel({ guide }: Props) {
  const { lab, earlyNote } = guide.work;
  const { text, lookFor, tick } = guide.instruction;
  const opener = (panel: Panel, label: string, look: string) => (
    <button type="button" class={look} aria-expanded={guide.panel.value === panel} onClick={() => guide.toggle(panel)}>
      {label}
    </button>
  );
  return (
    <section class="instruction" aria-label="Instruction">
      <div aria-live="polite">
        <Passed guide={guide} />
      </div>
      <Heading guide={guide} />
      <p>{withCode(text)}</p>
      {(tick ?? lookFor) !== undefined && (
        <p class="look-for">
          <Note guide={guide} />
        </p>
      )}
      <div class="guide-row">
        <button type="button" class="guide-button" onClick={() => guide.showNextHint()}>
          {guide.hint.value === null ? "Hint" : "Next hint"}
        </button>
        {/* The code would give away the answer to the lab that this one continues. */}
        {earlyNote === undefined && opener("code", "Show this step's code", "guide-button")}
        {tick !== undefined && <Marks guide={guide} />}
        {opener("task", "Whole task", "quiet pushed")}
        {lab.protocol !== null && opener("protocol", "Protocol", "quiet")}
      </div>
      <div aria-live="polite">
        <Hint guide={guide} />
      </div>
    </section>
  );
}

/** Says why the instruction has changed by itself. */
function Passed({ guide }: Props) {
  const names = guide.passed.value.map((name) => `"${name}"`);
  if (names.length === 0 || guide.ticks.value?.failure === null) return null;
  return <p class="just-passed">✓ Your code passes {listed(names)}. Here is your next task.</p>;
}

/** One line on how the instruction stands. Its "Look for" appears only beside a run that it describes. */
function Note({ guide }: Props) {
  const { lab } = guide.work;
  const { check, tick, lookFor = "" } = guide.instruction;
  const ticks = guide.ticks.value;
  const labelled = (label: string, text: ComponentChildren) => (
    <>
      <b>{label}:</b> {text}
    </>
  );
  if (tick === undefined) return labelled("Look for", withCode(lookFor));
  if (ticks === null || ticks.failure === null) return null;
  if (ticks.current !== guide.at.value) {
    return (
      <button type="button" class="quiet" onClick={() => guide.choose(ticks.current)}>
        Go to the step to work on: {lab.instructions[ticks.current]?.title}
      </button>
    );
  }
  if (ticks.isRunDescribed) return labelled("Look for", withCode(lookFor));
  if (ticks.finding !== null) return labelled("Not yet", `${ticks.finding.text}.`);
  if (ticks.failure.findings === undefined) return null;
  const name = lab.checks.find((each) => each.check === check)?.name;
  return <>No step is missing, but "{name}" still fails. Its run shows why.</>;
}

/** The steps of the stage: a tick for each that holds, and its number for each other. */
function Marks({ guide }: Props) {
  const { instructions } = guide.work.lab;
  return (
    <ol class="step-marks" aria-label="Steps">
      {guide.stepsBeside(guide.instruction).map((step, place) => {
        const holds = guide.holds(instructions.indexOf(step));
        const label = `${step.title}: ${holds ? "holds" : "not yet"}`;
        return (
          <li key={step.title} aria-current={step === guide.instruction ? "step" : undefined}>
            <span class={holds ? "holds" : undefined} role="img" aria-label={label} title={label}>
              {holds ? "✓" : place + 1}
            </span>
          </li>
        );
      })}
    </ol>
  );
}

function Heading({ guide }: Props) {
  const { instruction } = guide;
  const { instructions, stages } = guide.work.lab;
  const stage = stages.findIndex(({ check }) => check === instruction.check);
  const steps = guide.stepsBeside(instruction);
  const arrow = (to: number, label: string, text: string) => (
    <button
      type="button"
      class="guide-button"
      aria-label={label}
      aria-disabled={!(to in instructions)}
      hidden={instructions.length === 1}
      onClick={() => guide.choose(to)}
    >
      {text}
    </button>
  );
  return (
    <div class="guide-row">
      <h2 aria-live="polite">
        {stage !== -1 && <small>Stage {stage + 1} · </small>}
        {instructions.length === 1
          ? "Your task"
          : `Step ${steps.indexOf(instruction) + 1} of ${steps.length}: ${instruction.title}`}
        {guide.isDone && (
          <span class="step-done" role="img" aria-label="done">
            ✓
          </span>
        )}
      </h2>
      {arrow(guide.at.value - 1, "Previous step of the task", "‹")}
      {arrow(guide.at.value + 1, "Next step of the task", "Next step ›")}
    </div>
  );
}

function Hint({ guide }: Props) {
  const text = guide.hint.value;
  if (text === null) return null;
  const { hints, earlierFailing } = guide;
  // The hint for a common mistake has no number once that mistake is gone.
  const number = hints.indexOf(text) + 1;
  const hide = (): void => {
    guide.hint.value = null;
  };
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
    <div class="step-hint" key={text} tabIndex={0}>
      <div class="guide-row">
        <b>Hint {number > 0 && `${number} of ${hints.length}`}</b>
        {earlierFailing !== null && (
          <button type="button" class="quiet" onClick={() => guide.choose(earlierFailing)}>
            An earlier step fails: go there
          </button>
        )}
        <button type="button" class="quiet pushed" onClick={hide}>
          Hide
        </button>
      </div>
      <Markdown text={text} />
      {number === hints.length && <StuckNote labName={guide.work.lab.name} />}
    </div>
  );
}
