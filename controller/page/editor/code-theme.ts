/** The look of the labs' editor, in the page's colours. */

import { HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import { EditorView } from "@codemirror/view";
import { tags } from "@lezer/highlight";

const monospace = "ui-monospace, Menlo, Consolas, monospace";

/** Translucent, because the selection is drawn behind the lines. */
const tint = (colour: string, percent: number): string => `color-mix(in srgb, var(${colour}) ${percent}%, transparent)`;

const highlighting = HighlightStyle.define([
  { tag: tags.keyword, color: "var(--code-keyword)" },
  { tag: [tags.string, tags.regexp], color: "var(--passes)" },
  { tag: [tags.number, tags.bool, tags.null, tags.typeName], color: "var(--code-type)" },
  {
    tag: [
      tags.function(tags.variableName),
      tags.function(tags.propertyName),
      tags.function(tags.definition(tags.variableName)),
    ],
    color: "var(--term-1)",
  },
  { tag: tags.comment, color: "var(--ink-2)", fontStyle: "italic" },
]);

const theme = EditorView.theme({
  "&": { height: "100%", color: "var(--ink)", background: "var(--paper)", fontSize: "var(--code-size, 14px)" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": {
    fontFamily: monospace,
    lineHeight: "1.5",
    scrollbarGutter: "stable",
    containerType: "inline-size",
  },
  ".cm-content": { caretColor: "var(--ink)" },
  ".cm-cursor": { borderLeftColor: "var(--ink)", borderLeftWidth: "2px" },
  ".cm-gutters": { background: "var(--paper)", color: "var(--ink-2)", border: "none" },
  ".cm-activeLine, .cm-activeLineGutter": { background: "none" },
  "&.cm-focused .cm-activeLine:not(.ran, .threw)": { background: tint("--ink", 5) },
  "&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground": {
    background: "var(--rule)",
  },
  // Gutters and the scroll bar have fixed widths, so that the code stays where it is.
  ".cm-lineNumbers": { minWidth: "36px" },
  ".cm-foldGutter": { width: "12px" },
  ".ran": { background: tint("--term-1", 8), boxShadow: "inset 3px 0 var(--term-1)" },
  ".ran.partly": { background: `linear-gradient(to right, ${tint("--term-1", 8)} 15%, transparent 35%)` },
  ".ran.partly::after": { content: '"  not taken"', color: "var(--ink-2)", fontStyle: "italic" },
  ".threw, .exception": { background: tint("--cut", 8), boxShadow: "inset 3px 0 var(--cut)" },
  ".exception p": {
    margin: "0",
    paddingBottom: "3px",
    // Long lines make the content wider than the editor.
    maxWidth: "calc(100cqw - 140px)",
    color: "var(--cut)",
    fontWeight: "700",
    whiteSpace: "normal",
    overflowWrap: "anywhere",
  },
  ".cm-tooltip": {
    background: "var(--body)",
    color: "var(--ink)",
    border: "1px solid var(--ink-3)",
    borderRadius: "6px",
    boxShadow: "0 4px 14px #0003",
  },
  ".cm-tooltip-hover": { maxWidth: "min(480px, 90vw)", maxHeight: "40vh", overflow: "auto" },
  ".cm-tooltip.cm-tooltip-autocomplete > ul": {
    fontFamily: monospace,
    minWidth: "140px",
    maxHeight: "16em",
    borderRadius: "5px",
  },
  ".cm-tooltip.cm-tooltip-autocomplete > ul > li": { padding: "3px 10px" },
  ".cm-tooltip-autocomplete ul li[aria-selected]": { background: "var(--ink)", color: "var(--paper)" },
  ".cm-tooltip.cm-completionInfo": { padding: "0", whiteSpace: "normal" },
  ".description, .cm-diagnostic": { padding: "6px 10px" },
  ".description pre, .description code": { margin: "0", font: `13px/1.4 ${monospace}`, whiteSpace: "pre-wrap" },
  ".description p": { margin: "6px 0 0" },
  ".cm-diagnosticSource": { color: "var(--ink-2)", fontSize: "12px", opacity: "1" },
  ".cm-panels": { background: "var(--body)", color: "var(--ink)" },
});

/** The colours of the syntax, and all other styles. */
export const codeTheme = [syntaxHighlighting(highlighting), theme];
