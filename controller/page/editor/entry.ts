/** The experiment editor: a YAML editor that marks problems as `adrift run` would report them. */

import { autocompletion } from "@codemirror/autocomplete";
import { yaml } from "@codemirror/lang-yaml";
import { type Diagnostic, linter } from "@codemirror/lint";
import { EditorView } from "@codemirror/view";
import { basicSetup } from "codemirror";
import { YamlFileError } from "../../../hardware/bench.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import type { Experiment } from "../../experiment/model.ts";
import { complete } from "./completions.ts";
import type { EditorProgram } from "./program.ts";
import { typingOverLines } from "./typing.ts";

const fileName = "experiment.yaml";
/** Problems are marked when the user has not typed for this many milliseconds. */
const checking = { delay: 150 };

const program: EditorProgram = {
  open(parent, text, onChange) {
    const check = linter(({ state: { doc } }): readonly Diagnostic[] => {
      return parse(doc.toString()).problems.map(({ line, message }) => {
        const { from, to } = doc.line(Math.min(Math.max(line, 1), doc.lines));
        return { from, to, severity: "error", message };
      });
    }, checking);
    // Without a delay: otherwise a quick click would run or save the previous text.
    const report = (written: string): void => onChange(parse(written).experiment, written);
    const changes = EditorView.updateListener.of(({ docChanged, state }) => {
      if (docChanged) report(state.doc.toString());
    });
    report(text);
    // In a shadow root, styles are added by script, which the content security policy allows.
    const root = parent.shadowRoot ?? parent.attachShadow({ mode: "open" });
    const name = EditorView.contentAttributes.of({ "aria-label": "The experiment" });
    const completion = autocompletion({ override: [complete] });
    const extensions = [basicSetup, yaml(), check, changes, completion, EditorView.lineWrapping, typingOverLines, name];
    const view = new EditorView({ doc: text, parent: root, root, extensions });
    return () => view.destroy();
  },
};

type Problem = { readonly line: number; readonly message: string };

function parse(text: string): { readonly experiment: Experiment | null; readonly problems: readonly Problem[] } {
  try {
    return { experiment: parseExperiment(text, fileName), problems: [] };
  } catch (error) {
    if (error instanceof YamlFileError) return { experiment: null, problems: error.problems };
    throw error;
  }
}

Object.assign(globalThis, { adriftEditor: program });
