/** Shows the language service's answers in an editor: completion, documentation on hover, and type errors as hints. */

import {
  autocompletion,
  type Completion,
  type CompletionContext,
  type CompletionResult,
} from "@codemirror/autocomplete";
import { type Diagnostic, linter } from "@codemirror/lint";
import { StateEffect } from "@codemirror/state";
import { type EditorView, hoverTooltip, type Tooltip } from "@codemirror/view";
import { type Ask, connect } from "./connect.ts";
import type { Description } from "./protocol.ts";

/** Extends an editor once the service has loaded. Until then, and without it, the editor completes the file's own names. */
export async function addTypes(view: EditorView): Promise<void> {
  const ask = await connect();
  if (ask === null) return;
  const reading = hoverTooltip((_, position) => describe(ask, view, position), { hideOnChange: true });
  const writing = [
    linter(() => findHints(ask, view)),
    autocompletion({ override: [(context) => complete(ask, context)] }),
  ];
  view.dispatch({ effects: StateEffect.appendConfig.of(view.state.readOnly ? reading : [writing, reading]) });
}

async function findHints(ask: Ask, { state }: EditorView): Promise<readonly Diagnostic[]> {
  const hints = (await ask("hints", state.doc.toString())) ?? [];
  return hints.map((hint) => ({ ...hint, severity: "warning", source: "A hint from TypeScript" }));
}

async function complete(ask: Ask, context: CompletionContext): Promise<CompletionResult | null> {
  const { state, pos, explicit } = context;
  const word = context.matchBefore(/[\w$]+/);
  const isWanted = word === null ? context.matchBefore(/\./) !== null : !/^\d/.test(word.text);
  if (!isWanted && !explicit) return null;
  const source = state.doc.toString();
  const suggestions = (await ask("suggest", source, pos)) ?? [];
  const options = suggestions.map(
    ({ name, isLocal }): Completion => ({
      label: name,
      boost: isLocal ? 1 : 0,
      async info() {
        const description = await ask("describeSuggestion", source, pos, name);
        return description && render(description);
      },
    }),
  );
  // A string such as "acks=all" is completed as a whole.
  const text = suggestions[0]?.kind === "string" ? context.matchBefore(/[^"'`]*/) : word;
  return { from: text?.from ?? pos, options, validFor: /^[\w$]*$/ };
}

async function describe(ask: Ask, { state }: EditorView, position: number): Promise<Tooltip | null> {
  const found = await ask("describe", state.doc.toString(), position);
  // That is all that TypeScript says about an unknown name.
  if (found === null || found.signature === "any") return null;
  return { pos: found.from, end: found.to, above: true, create: () => ({ dom: render(found) }) };
}

function render({ signature, documentation }: Description): HTMLElement {
  const parts = documentation.split(/`([^`]+)`/).map((text, at) => (at % 2 === 0 ? text : element("code", text)));
  const box = element("div", element("pre", signature));
  if (documentation !== "") box.append(element("p", ...parts));
  box.className = "description";
  return box;
}

function element(tag: string, ...children: readonly (Node | string)[]): HTMLElement {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}
