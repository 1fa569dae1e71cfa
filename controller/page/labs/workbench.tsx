/** The learner's code, next to the result of the latest check. */

import { useEffect, useRef, useState } from "preact/hooks";
import { appendTo } from "../../../device/lists.ts";
import { failureIn } from "../../labs/session.ts";
import type { Reason } from "../../labs/work/versions.ts";
import { type Attempt, stopPlaceOf } from "./attempt.ts";
import { EarlyNote } from "./earlier-steps.tsx";
import { useGuide } from "./guide/guide.ts";
import { HelpPanel } from "./guide/help-panel.tsx";
import { InstructionCard } from "./guide/instruction-card.tsx";
import { ResultView, Verdict } from "./result-view.tsx";
import { lineOf } from "./run-view.tsx";
import { startOf } from "./store/code.ts";
import type { LabEditor, MarkedLine } from "./tools.ts";
import { VersionList } from "./version-list.tsx";

export function Workbench({ attempt }: { readonly attempt: Attempt }) {
  const { lab } = attempt;
  const answer = attempt.isPassed ? lab.answer : null;
  const guide = useGuide(attempt);
  const showsHelp = guide.panel.value !== null;
  const editor = useRef<LabEditor | null>(null);
  const [chosen, choose] = useState<"code" | "answer" | "versions">("code");
  const shown = chosen === "answer" && answer === null ? "code" : chosen;
  const result = attempt.result.value;
  const [isWide, widen] = useState(false);
  const [isReset, setReset] = useState(false);
  useEffect(() => editor.current?.mark(markedLines(attempt)), [result]);
  useEffect(() => attempt.replacements.subscribe(() => editor.current?.replace(attempt.source)), [attempt]);
  const goTo = (line: number): void => {
    choose("code");
    widen(false);
    // A hidden editor cannot take the focus.
    requestAnimationFrame(() => editor.current?.goTo(line));
  };
  const replace = (source: string, reason: Reason): void => {
    choose("code");
    if (source !== attempt.source) setReset(reason === "reset");
    attempt.replace(source, reason);
  };
  return (
    <main class={isWide ? "lab wide-result" : "lab"}>
      <section class="left" aria-label="Code">
        <InstructionCard guide={guide} />
        <p class="files">
          <button type="button" aria-pressed={shown === "code"} onClick={() => choose("code")}>
            {lab.file}
          </button>
          {answer !== null && (
            <button type="button" aria-pressed={shown === "answer"} onClick={() => choose("answer")}>
              a model answer
            </button>
          )}
          <button type="button" aria-pressed={shown === "versions"} onClick={() => choose("versions")}>
            earlier versions
          </button>
          <button type="button" class="quiet" onClick={() => replace(startOf(lab), "reset")}>
            start again
          </button>
        </p>
        <Code attempt={attempt} label={lab.file} source={attempt.source} isHidden={shown !== "code"} editor={editor} />
        {shown === "versions" && <VersionList attempt={attempt} onChoose={(source) => replace(source, "restore")} />}
        {shown === "answer" && answer !== null && <Code attempt={attempt} label="A model answer" source={answer} />}
        <p class="lab-brief small" hidden={!isReset || attempt.source !== startOf(lab)}>
          <b>Your previous code is kept under "earlier versions".</b>
        </p>
      </section>
      <section class="right" aria-label="Result" aria-busy={attempt.isChecking.value}>
        <Verdict attempt={attempt} />
        <HelpPanel guide={guide} />
        <p class="files" hidden={showsHelp}>
          <button type="button" onClick={() => attempt.showExample()}>
            The question
          </button>
          <button type="button" class="quiet" onClick={() => widen(!isWide)}>
            {isWide ? "show the code" : "enlarge"}
          </button>
        </p>
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it. */}
        <div class="outcome" hidden={showsHelp} tabIndex={0}>
          <EarlyNote attempt={attempt} />
          <ResultView attempt={attempt} onPlace={goTo} />
        </div>
      </section>
    </main>
  );
}

/** For each line, the numbers of the steps that it caused, or a cross if the code stopped there. */
function markedLines({ result: { value: result } }: Attempt): readonly MarkedLine[] {
  if (result === null) return [];
  const labels = new Map<number, string[]>();
  for (const [at, { place }] of (failureIn(result)?.story ?? []).entries()) {
    if (place !== null) appendTo(labels, lineOf(place), String(at + 1));
  }
  const stop = stopPlaceOf(result);
  if (stop !== null) labels.set(lineOf(stop), ["✕"]);
  return Array.from(labels, ([line, steps]) => ({ line, label: shortened(steps) }));
}

/** Such as `1,2`, or `1…` if they do not fit into the gutter. */
function shortened(steps: readonly string[]): string {
  return steps.join().length > 3 ? `${steps[0]}…` : steps.join(",");
}

type CodeProps = {
  readonly attempt: Attempt;
  readonly label: string;
  readonly source: string;
  readonly isHidden?: boolean;
  /** Receives the editor for the learner's code. Without it, the code is read-only. */
  readonly editor?: { current: LabEditor | null };
};

function Code({ attempt, label, source, isHidden = false, editor }: CodeProps) {
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (element.current === null) return;
    const onChange = editor === undefined ? null : (text: string) => attempt.change(text);
    const opened = attempt.tools.openEditor(element.current, { label, source, onChange });
    if (editor !== undefined) {
      editor.current = opened;
      opened.mark(markedLines(attempt));
    }
    return () => opened.close();
  }, [attempt]);
  return <div class="code" ref={element} hidden={isHidden} />;
}
