/** The screen of a lab: the instruction and the learner's code, beside a run of that code. */

import { useEffect, useRef, useState } from "preact/hooks";
import type { Reason } from "../../../course/work/versions.ts";
import { Pane } from "../../run/pane.tsx";
import { GoToLine } from "../../run/place.tsx";
import type { Attempt } from "../attempt.ts";
import { EarlyNote } from "../earlier-steps.tsx";
import { useGuide } from "../guide/guide.ts";
import { HelpPanel } from "../guide/help-panel.tsx";
import { InstructionPanel } from "../guide/instruction-panel.tsx";
import { Markdown } from "../markdown.tsx";
import { startOf } from "../store/code.ts";
import type { LabEditor } from "../tools.ts";
import { Divider } from "./divider.tsx";
import { Outcome } from "./outcome.tsx";
import { Verdict } from "./verdict.tsx";
import { VersionList } from "./version-list.tsx";

/** Two columns that fill the window, or one on a phone. */
export function Workbench({ attempt }: { readonly attempt: Attempt }) {
  const { lab, player } = attempt;
  const answer = attempt.isPassed ? lab.answer : null;
  const guide = useGuide(attempt);
  const showsHelp = guide.panel.value !== null;
  const [editor, setEditor] = useState<LabEditor | null>(null);
  const [chosen, choose] = useState<"code" | "answer" | "versions">("code");
  const shown = chosen === "answer" && answer === null ? "code" : chosen;
  const [wantsSteps, showSteps] = useState(false);
  const [isReset, setReset] = useState(false);
  useEffect(() => attempt.replacements.subscribe(() => editor?.replace(attempt.source)), [attempt, editor]);
  const goTo = (line: number): void => {
    choose("code");
    // A hidden editor cannot take the focus.
    requestAnimationFrame(() => editor?.goTo(line));
  };
  const replace = (source: string, reason: Reason): void => {
    choose("code");
    if (source !== attempt.source) setReset(reason === "reset");
    attempt.replace(source, reason);
  };
  return (
    <main class="lab workbench">
      <section class="left" aria-label="Code">
        <EarlyNote attempt={attempt} />
        {attempt.grade.value?.failure === null && !wantsSteps ? (
          <Lesson text={lab.end} onClose={() => showSteps(true)} />
        ) : (
          <InstructionPanel guide={guide} />
        )}
        <Pane name="the code" class="code-pane">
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
            <button type="button" class="quiet" onClick={() => attempt.showExample()}>
              the question
            </button>
            <button type="button" class="quiet" onClick={() => replace(startOf(lab), "reset")}>
              start again
            </button>
          </p>
          <Code
            attempt={attempt}
            label={lab.file}
            source={attempt.source}
            isHidden={shown !== "code"}
            onOpen={setEditor}
          />
          {shown === "versions" && <VersionList attempt={attempt} onChoose={(source) => replace(source, "restore")} />}
          {shown === "answer" && answer !== null && <Code attempt={attempt} label="A model answer" source={answer} />}
        </Pane>
        <p class="lab-brief small" hidden={!isReset || attempt.source !== startOf(lab)}>
          <b>Your previous code is kept under "earlier versions".</b>
        </p>
      </section>
      <Divider />
      <section class="right" aria-label="Result" aria-busy={attempt.isChecking.value || player.isBusy.value}>
        <Verdict attempt={attempt} />
        <HelpPanel guide={guide} />
        <div class={player.isBusy.value ? "outcome recording" : "outcome"} hidden={showsHelp}>
          <GoToLine.Provider value={goTo}>
            <Outcome attempt={attempt} guide={guide} editor={editor} />
          </GoToLine.Provider>
        </div>
      </section>
    </main>
  );
}

/** The closing words of a lab, in place of its instruction. */
function Lesson({ text, onClose }: { readonly text: string; readonly onClose: () => void }) {
  return (
    <div class="instruction lesson">
      <div class="guide-row">
        <h2>What you have learned</h2>
        <button type="button" class="quiet" onClick={onClose}>
          Show the instructions
        </button>
      </div>
      <Markdown text={text} />
    </div>
  );
}

type CodeProps = {
  readonly attempt: Attempt;
  readonly label: string;
  readonly source: string;
  readonly isHidden?: boolean;
  /** Receives the editor for the learner's code. Without it, the code is read-only. */
  readonly onOpen?: (editor: LabEditor) => void;
};

function Code({ attempt, label, source, isHidden = false, onOpen }: CodeProps) {
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (element.current === null) return;
    const onChange = onOpen === undefined ? null : (text: string) => attempt.change(text);
    const opened = attempt.tools.openEditor(element.current, { label, source, onChange });
    onOpen?.(opened);
    return () => opened.close();
  }, [attempt]);
  return <div class="code" ref={element} hidden={isHidden} />;
}
