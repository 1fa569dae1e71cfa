/** The editor's interface to the page. Its script is loaded only when the editor opens. */

import type { Experiment } from "../../experiment/model.ts";

export type EditorProgram = {
  /** Opens a file in an element. `onChange` receives the experiment, or `null` while the file has problems. */
  open(parent: HTMLElement, text: string, onChange: (experiment: Experiment | null, text: string) => void): () => void;
};
