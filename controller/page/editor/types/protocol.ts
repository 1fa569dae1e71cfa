/** What the editor asks the language service. Positions are offsets in the source, which comes with each question. */

/** The worker's script, among the files of the page. */
export const typeServiceFile = "labs-types.js";

/** A part of the source. */
export type Span = { readonly from: number; readonly to: number };

/** A likely mistake. It has no effect on a run. */
export type TypeHint = Span & { readonly message: string };

/** A name that fits at the cursor. `kind` is TypeScript's, such as `method`. */
export type Suggestion = { readonly name: string; readonly kind: string; readonly isLocal: boolean };

/** The type of a name, and its docstring. */
export type Description = { readonly signature: string; readonly documentation: string };

/** The questions, with their answers. */
export type TypeService = {
  hints(source: string): readonly TypeHint[];
  suggest(source: string, position: number): readonly Suggestion[];
  describeSuggestion(source: string, position: number, name: string): Description | null;
  describe(source: string, position: number): (Span & Description) | null;
};

/** A message to the worker. It answers on the port that comes with the message. */
export type Question = { readonly method: keyof TypeService; readonly parameters: readonly unknown[] };
