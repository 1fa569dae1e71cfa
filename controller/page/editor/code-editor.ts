/** The editor for the TypeScript of a lab. */

import { acceptCompletion, autocompletion } from "@codemirror/autocomplete";
import { javascript } from "@codemirror/lang-javascript";
import { EditorState, type Line, Transaction } from "@codemirror/state";
import { EditorView, keymap } from "@codemirror/view";
import { basicSetup } from "codemirror";
import { editBetween } from "../../course/work/edits.ts";
import type { EditorSettings, LabEditor } from "../labs/tools.ts";
import { codeTheme } from "./code-theme.ts";
import { runMarks, setRunMarks } from "./run-marks.ts";
import { addTypes } from "./types/extension.ts";
import { typingOverLines } from "./typing.ts";

/** Opens an editor in an element. */
export function openEditor(parent: HTMLElement, { label, source, isPlain, onChange }: EditorSettings): LabEditor {
  // In a shadow root, styles are added by script, which the content security policy allows.
  const root = parent.shadowRoot ?? parent.attachShadow({ mode: "open" });
  const extensions = [
    runMarks,
    basicSetup,
    isPlain ? EditorView.lineWrapping : javascript({ typescript: true }),
    autocompletion({ icons: false }),
    keymap.of([{ key: "Tab", run: acceptCompletion }]),
    codeTheme,
    typingOverLines,
    EditorView.contentAttributes.of({ "aria-label": label, tabindex: "0" }),
    onChange === null
      ? EditorState.readOnly.of(true)
      : EditorView.updateListener.of(({ docChanged, state, transactions }) => {
          if (docChanged && !transactions.every((each) => each.annotation(Transaction.remote)))
            onChange(state.doc.toString());
        }),
  ];
  const view = new EditorView({ doc: source, parent: root, root, extensions });
  if (!isPlain) void addTypes(view);
  return {
    replace(text) {
      // Only the part that differs is replaced, so that the cursor keeps its place in the rest.
      const changes = editBetween(view.state.doc.toString(), view.state.toText(text).toString());
      view.dispatch({ changes, annotations: Transaction.remote.of(true) });
    },
    markRun: (marks) => view.dispatch({ effects: setRunMarks.of(marks) }),
    reveal(first, last = first) {
      if (!view.hasFocus) reveal(view, first, last);
    },
    goTo(line) {
      const { from, to } = nearestLine(view, line);
      // What a line sends or reads is mostly computed just above it.
      const effects = EditorView.scrollIntoView(from, { y: "center" });
      view.dispatch({ selection: { anchor: from, head: to }, effects });
      view.focus();
    },
    close: () => view.destroy(),
  };
}

function nearestLine({ state: { doc } }: EditorView, line: number): Line {
  return doc.line(Math.min(Math.max(line, 1), doc.lines));
}

/** Scrolls only the editor: `scrollIntoView` would also move the page, away from the control that the learner uses. */
function reveal(view: EditorView, first: number, last: number): void {
  const scroller = view.scrollDOM;
  const blockOf = (line: number) => view.lineBlockAt(nearestLine(view, line).from);
  view.requestMeasure({
    read: () => ({ top: blockOf(first).top, bottom: blockOf(last).bottom }),
    write({ top, bottom }) {
      const { scrollTop, clientHeight } = scroller;
      const isInSight = top >= scrollTop && bottom + view.defaultLineHeight <= scrollTop + clientHeight;
      if (!isInSight) scroller.scrollTo(0, top - Math.max(0, (clientHeight - (bottom - top)) / 3));
    },
  });
}
