/** The list of labs, with the learner's progress. */

import { useState } from "preact/hooks";
import { type CourseStep, effortOf } from "../../course/syllabus/course.ts";
import { links } from "../links.ts";
import { course, hrefOf } from "../tab/page-course.ts";
import { stateOf } from "../tab/progress.ts";
import { lacksVerdict, rechecked } from "./recheck.ts";
import { unreadableLabs } from "./store/folder-sync.ts";
import type { TabLab } from "./tab-lab.ts";
import { WorkFile } from "./work-file.tsx";

const marks = { new: "", begun: "… begun", passed: "✓ passed" };

export function LabList({ labs }: { readonly labs: readonly TabLab[] }) {
  const [note, setNote] = useState({ text: "" });
  return (
    <main class="lab-list">
      <nav aria-label="What is shown">
        <a href={hrefOf(links.start)}>
          <strong>Adrift</strong>
        </a>
        <span aria-current="page">labs</span>
      </nav>
      <h1>Predict, change the code, find out.</h1>
      <p>
        Each lab is a question about distributed programs, and a file that you change until its guarantees hold. The
        labs are the part of <a href="index.html#start">the course</a> in which you write. They stand in its order, not
        by number.
      </p>
      <WorkFile labs={labs} onNote={(text) => setNote({ text })} />
      <p role="status">{note.text}</p>
      {course.map(({ title, steps }) => (
        <section key={title}>
          <h2>{title}</h2>
          <ol>
            {steps.map((step) => (
              <Row key={step.id} step={step} lab={labs.find(({ name }) => name === step.lab?.name)} />
            ))}
          </ol>
        </section>
      ))}
    </main>
  );
}

function Row({ step, lab }: { readonly step: CourseStep; readonly lab: TabLab | undefined }) {
  if (lab === undefined) return null;
  return (
    <li>
      <a href={`#${lab.name}`}>
        <span class="number">{lab.number}</span> <strong>{lab.title}</strong>
        <span class="minutes">{effortOf(step)}</span>
        <span class="state">{markOf(step, lab)}</span>
        {lab.needsTerminal && (
          <p>
            A part of this lab happens on a real bench, so it needs a terminal: <code>adrift lab {lab.number}</code>
          </p>
        )}
      </a>
    </li>
  );
}

function markOf(step: CourseStep, lab: TabLab): string {
  if (unreadableLabs.value.includes(step.id)) return "… unreadable";
  if (!lacksVerdict(lab)) return marks[stateOf(step)];
  return rechecked.value.includes(lab) ? "… checking" : "… not checked";
}
