/** Marks in the code what happened in one step of a run: the lines that ran, and the exception that it threw. */

import { type Range, StateEffect, StateField, type Text } from "@codemirror/state";
import { Decoration, type DecorationSet, EditorView, WidgetType } from "@codemirror/view";
import type { RunMarks } from "../labs/tools.ts";

/** Replaces the marks. */
export const setRunMarks = StateEffect.define<RunMarks>();

/** The marks, which move with their lines during edits. */
export const runMarks = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(before, { changes, effects, newDoc }) {
    const marks = effects.find((effect) => effect.is(setRunMarks))?.value;
    return marks === undefined ? before.map(changes) : decorate(marks, newDoc);
  },
  provide: (field) => EditorView.decorations.from(field),
});

function decorate({ ran, ranPartly = [], exception }: RunMarks, doc: Text): DecorationSet {
  const ranges: Range<Decoration>[] = [];
  for (const line of ran) {
    const mark = Decoration.line({ class: ranPartly.includes(line) ? "ran partly" : "ran" });
    if (line >= 1 && line <= doc.lines) ranges.push(mark.range(doc.line(line).from));
  }
  if (exception !== null && exception.line >= 1 && exception.line <= doc.lines) {
    const { from, to, text } = doc.line(exception.line);
    const widget = new ExceptionWidget(exception.text, text.search(/\S|$/));
    ranges.push(Decoration.line({ class: "threw" }).range(from));
    ranges.push(Decoration.widget({ widget, block: true, side: 1 }).range(to));
  }
  return Decoration.set(ranges, true);
}

class ExceptionWidget extends WidgetType {
  readonly #text: string;
  readonly #indent: number;

  constructor(text: string, indent: number) {
    super();
    this.#text = text;
    this.#indent = indent;
  }

  override toDOM(): HTMLElement {
    const row = Object.assign(document.createElement("div"), { className: "exception" });
    row.style.paddingLeft = `calc(6px + ${this.#indent}ch)`;
    row.append(Object.assign(document.createElement("p"), { textContent: this.#text }));
    return row;
  }
}
