/** A failing run of `adrift lab`, beside the files of a program that the page cannot edit. */

import type { TerminalRun } from "../../../course/terminal/terminal-run.ts";
import { hasNodes, noTrace, useCursor } from "../../run/cursor.ts";
import { Diagnosis, Problem } from "../../run/diagnosis.tsx";
import { Pane } from "../../run/pane.tsx";
import { GoToLine, Place } from "../../run/place.tsx";
import { RunPanes } from "../../run/run-panes.tsx";
import { withCode } from "../markdown.tsx";
import { Divider } from "../screen/divider.tsx";
import { FailureDetails } from "../screen/failure-details.tsx";
import { guaranteeOf } from "../screen/lab-diagnosis.tsx";
import { playedWords } from "../screen/played-words.ts";
import { useFiles } from "./files.tsx";
import type { OpenedTerminalRun } from "./open-run.ts";

/** The lab's screen without editing and grading. */
export function TerminalView({ lab, run, player, tools }: OpenedTerminalRun) {
  const { failure } = run;
  const trace = "trace" in run ? run.trace : player.trace.value;
  const cursor = useCursor(trace ?? noTrace);
  const files = useFiles(run.files, tools, cursor.trace.steps[cursor.at]);
  const names = run.files.map(({ name }) => name);
  const isPlaceLinked = failure.problem.split(/[\s(),]+|\.(?!\S)/).includes(failure.place ?? "");
  const played = playedWords(trace ?? {}, { checks: lab.checks, origin: null, grade: { results: [], failure } });
  const advice = <p>{failure.rule ? withCode(`Check this rule. ${failure.rule}`) : guaranteeOf(failure, lab)}</p>;
  return (
    <main class="lab workbench">
      <section class="left" aria-label="Code">
        <div class="instruction">
          <div class="guide-row">
            <h2>The failing run from your terminal</h2>
          </div>
          <div class="text">
            <p>
              This run: {failure.found}. {limitsOf(run)}
            </p>
            <p>{withCode(nextSteps)}</p>
          </div>
        </div>
        <Pane name="the code" class="code-pane">
          {files.view}
        </Pane>
      </section>
      <Divider />
      <section class="right" aria-label="Result" aria-busy={player.isBusy.value}>
        <div class="outcome">
          <GoToLine.Provider value={files.goTo}>
            {player.isTakenOver.value ? (
              <Diagnosis kind={played.kind} advice={played.advice && withCode(played.advice)}>
                <Problem text={played.text} />
              </Diagnosis>
            ) : (
              <Diagnosis kind="fails" advice={advice}>
                <Problem text={failure.problem} files={names} />{" "}
                {!isPlaceLinked && <Place place={failure.place}>{names.length > 1 ? failure.place : undefined}</Place>}
              </Diagnosis>
            )}
            <RunPanes cursor={cursor} player={player} />
            {trace !== undefined && !hasNodes(cursor.trace) && (
              <section class="run-details" aria-label="Details">
                <FailureDetails failure={failure} cursor={cursor} />
              </section>
            )}
          </GoToLine.Provider>
        </div>
      </section>
    </main>
  );
}

const nextSteps = "Change the code in your own editor. Then press `p` in the terminal, or run the command again.";

function limitsOf(run: TerminalRun): string {
  if ("bundle" in run) return "The page cannot edit a program of several files, or one behind a link.";
  if (run.trace === null) return "It went differently when it was repeated, so there is no recording.";
  const recorded = "It is a recording: you can step through it, but not take over.";
  if (run.trace.processes !== "real time") return recorded;
  return `${recorded} Your program runs in real time, so this repetition may differ from the terminal's run, and its steps are approximate.`;
}
