/** The read-only files of a program, which follow the step that is shown. */

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { TerminalRun } from "../../../course/terminal/terminal-run.ts";
import type { TraceStep } from "../../../course/trace/trace.ts";
import { fileOf } from "../../run/place.tsx";
import { exceptionOf, handlerOf, linesThatRan } from "../screen/code-marks.ts";
import type { LabEditor, LabTools } from "../tools.ts";

/** Returns the tabs with their editor, and a function that shows a line. Its default file is that of the step's handler. */
export function useFiles(files: TerminalRun["files"], tools: LabTools, step: TraceStep | undefined) {
  const element = useRef<HTMLDivElement>(null);
  const tabs = useRef<HTMLParagraphElement>(null);
  const editor = useRef<LabEditor | null>(null);
  const [chosen, choose] = useState<{ step: typeof step; name: string | undefined; line?: number } | null>(null);
  const choice = chosen?.step === step ? chosen : null;
  const { lines, error } = step?.turn ?? {};
  const handlerFile = (lines ? lines[2] : fileOf(step?.place)) ?? files[0]?.name;
  const errorFile = error && fileOf(error.place ?? step?.place);
  const file = files.find(({ name }) => name === (choice?.name ?? errorFile ?? handlerFile)) ?? files[0];

  useLayoutEffect(() => {
    if (file === undefined || element.current === null) return;
    const { name: label, source } = file;
    const isPlain = !/\.[cm]?[jt]s$/.test(label);
    const opened = tools.openEditor(element.current, { label, source, isPlain, onChange: null });
    editor.current = opened;
    tabs.current?.querySelector('[aria-pressed="true"]')?.scrollIntoView({ block: "nearest", inline: "nearest" });
    return () => opened.close();
  }, [file]);
  useLayoutEffect(() => {
    const handler = step !== undefined && file?.name === handlerFile ? handlerOf(step) : null;
    const exception = file?.name === errorFile ? exceptionOf(step) : null;
    editor.current?.markRun({ ...linesThatRan(step, file?.name), exception });
    if (choice?.line !== undefined) editor.current?.goTo(choice.line);
    else if (exception !== null) editor.current?.reveal(exception.line);
    else if (handler !== null) editor.current?.reveal(handler.first, handler.last);
  }, [file, step, choice]);

  const view = (
    <>
      <p class="files" ref={tabs}>
        {files.map(({ name }) => (
          <button key={name} type="button" aria-pressed={name === file?.name} onClick={() => choose({ step, name })}>
            {name}
          </button>
        ))}
      </p>
      <div class="code" ref={element} />
    </>
  );
  return { view, goTo: (line: number, name = handlerFile) => choose({ step, name, line }) };
}
