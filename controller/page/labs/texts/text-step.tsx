/** A step that is done by reading, or in a terminal. */

import { withoutFetching } from "../../../base/invocation.ts";
import { type CourseStep, fileOf, timeOf } from "../../../course/syllabus/course.ts";
import { CopyButton } from "../../tab/copy-button.tsx";
import { finishStep, stateOf } from "../../tab/progress.ts";
import { StepFrame } from "../../tab/step/frame.tsx";
import { folderPath } from "../store/folder-sync.ts";
import { ManualPage } from "./manual.tsx";

export function TextStep({ step }: { readonly step: CourseStep }) {
  const { task, commands, paper, companions = [], lab } = step;
  const guide = lab === undefined ? step.guide : `../labs/${lab.name}/README.md`;
  return (
    <StepFrame
      step={step}
      controls={
        <span aria-live="polite">
          <Tick step={step} />
        </span>
      }
    >
      <main class="reading">
        {commands !== undefined && (
          <section class="errand" aria-label="The task">
            <h2>{task}</h2>
            <p>
              This step needs a terminal, in the folder in which you <a href="#manual/README.md">start Adrift</a>. It
              takes about {timeOf([step])}.
            </p>
            {commands.map(withoutFetching).map((command) => (
              <p key={command} class="command">
                <code>{command}</code> <CopyButton label="Copy" textOf={() => command} />
              </p>
            ))}
          </section>
        )}
        {paper !== undefined && (
          <>
            <h2>{paper.citation}</h2>
            <p>
              Read {paper.sections}. That takes about {timeOf([step])}. It is optional: no later step needs it.
            </p>
            <section class="errand" aria-label="The question">
              <p>Read it with this question:</p>
              <h2>{paper.question}</h2>
            </section>
            <a class="choice" href={paper.link} target="_blank" rel="noreferrer">
              Open {paper.link.endsWith(".pdf") ? "the PDF" : "it"} at {new URL(paper.link).host}
            </a>
          </>
        )}
        {companions.length > 0 && <h2>If you have more time</h2>}
        {companions.map(({ citation, link, sections, question }) => (
          <p key={link}>
            <a href={link} target="_blank" rel="noreferrer">
              {citation}
            </a>
            , {sections}. <b>{question}</b>
          </p>
        ))}
        {guide !== undefined && (
          <ManualPage place={guide.replace(/[^#]+/, fileOf)} isExcerpt without={commands?.join("\n")} />
        )}
      </main>
    </StepFrame>
  );
}

function Tick({ step }: { readonly step: CourseStep }) {
  if (stateOf(step) === "passed") return <b>✓ Done</b>;
  if (step.lab !== undefined && folderPath.value !== null) return <>Not passed yet. This page notices when it is.</>;
  return (
    <button type="button" class="choice" onClick={() => finishStep(step.lab ? `ticked ${step.id}` : step.id)}>
      Mark as done
    </button>
  );
}
