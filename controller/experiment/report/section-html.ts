/** Renders a section of a report: a title with paragraphs, tables and lists. */

import type { Block, Column, Section } from "../services/findings.ts";
import { type Markup, markup } from "./markup.ts";

export function sectionHtml({ title, blocks }: Section): Markup {
  return markup`<section><h2>${title}</h2>${blocks.map(blockHtml)}</section>`;
}

function blockHtml(block: Block): Markup {
  switch (block.kind) {
    case "text":
      return markup`<p>${block.text}</p>`;
    case "table": {
      const { columns, rows } = block;
      const head = columns.map((column) => markup`<th${classOf(column)}>${column.heading}</th>`);
      const body = rows.map((row) => markup`<tr>${columns.map((column, at) => cell(row[at] ?? "", column))}</tr>`);
      return markup`<div class="scrolled"><table><thead><tr>${head}</tr></thead><tbody>${body}</tbody></table></div>`;
    }
    case "list":
      return markup`<ul>${block.items.map(({ code, text }) => markup`<li>${code === undefined ? null : codeHtml(code)}${text}</li>`)}</ul>`;
    default:
      return block satisfies never;
  }
}

function cell(text: string, column: Column): Markup {
  return markup`<td${classOf(column)}>${column.style === "code" ? codeHtml(text) : text}</td>`;
}

function classOf({ style }: Column): Markup | null {
  return style === "number" ? markup` class="number"` : null;
}

function codeHtml(text: string): Markup {
  return markup`<code>${text}</code>`;
}
