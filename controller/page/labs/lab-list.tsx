/** The list of labs, with the learner's progress. */

import { Navigation } from "./navigation.tsx";
import { stateOf } from "./tab-desk.ts";
import type { TabLab } from "./tab-lab.ts";

const marks = {
  new: { mark: "", text: "" },
  begun: { mark: "…", text: "begun" },
  passed: { mark: "✓", text: "passed" },
} as const;

export function LabList({ labs }: { readonly labs: readonly TabLab[] }) {
  return (
    <main class="lab-list">
      <Navigation lab={null} />
      <h1>Predict, change the code, find out.</h1>
      <p>
        Each lab is a question about distributed programs, and a file that you change until its promises hold. Nothing
        is installed, and your code stays in this browser.
      </p>
      <ol>
        {labs.map((lab) => (
          <li key={lab.name}>
            {lab.needsTerminal ? (
              <div>
                <Summary lab={lab} />
                <p>
                  A part of this lab happens on a real bench, so it needs a terminal:{" "}
                  <code>adrift lab {lab.number}</code>
                </p>
              </div>
            ) : (
              <a href={`#${lab.name}`}>
                <Summary lab={lab} />
              </a>
            )}
          </li>
        ))}
      </ol>
    </main>
  );
}

function Summary({ lab }: { readonly lab: TabLab }) {
  const { mark, text } = marks[stateOf(lab)];
  return (
    <>
      <span class="number">{lab.number}</span> <strong>{lab.title}</strong>
      <span class="minutes">{lab.minutes} min</span>
      <span class="state">
        {mark} {text}
      </span>
    </>
  );
}
