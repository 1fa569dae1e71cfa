/** The interface of the script that contains the editor and the compiler. It is loaded separately from the page. */

import type { Bundle, Mistake } from "../../course/script/learner.ts";

export type LabTools = {
  /** Compiles a file, preserving line numbers. */
  bundle(file: string, source: string): Bundle | Mistake;
  openEditor(parent: HTMLElement, settings: EditorSettings): LabEditor;
};

export type EditorSettings = {
  /** For screen readers. */
  readonly label: string;
  readonly source: string;
  /** Whether the code is in another language. It then wraps, and gets neither colours nor types. */
  readonly isPlain?: boolean;
  /** Called with the whole text after each change. `null` makes the editor read-only. */
  readonly onChange: ((source: string) => void) | null;
};

export type LabEditor = {
  /** Replaces the whole text, without a call of `onChange`. */
  replace(source: string): void;
  /** Shows what happened in one step of a run, in place of the previous step. */
  markRun(marks: RunMarks): void;
  /** Scrolls to lines that are out of sight, unless the editor has the focus: then the learner is typing. The selection stays. */
  reveal(first: number, last?: number): void;
  /** Selects a line, and gives the editor the focus. */
  goTo(line: number): void;
  close(): void;
};

/** Lines count from 1. Those that the text no longer has are ignored. */
export type RunMarks = {
  /** The lines that ran. */
  readonly ran: readonly number[];
  /** Those of them in which the branch of an `if` did not run. */
  readonly ranPartly?: readonly number[];
  /** The text appears beneath the line. */
  readonly exception: { readonly line: number; readonly text: string } | null;
};
