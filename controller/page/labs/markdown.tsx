/** Texts of labs, which are written in Markdown. */

import { marked } from "marked";
import { unbrokenHtml } from "../../base/unbroken.ts";

type MarkdownProps = {
  readonly text: string;
  /** Leaves out the title, which the page shows in its own way. */
  readonly withoutTitle?: true;
};

export function Markdown({ text, withoutTitle }: MarkdownProps) {
  // The files beside a text are not part of the page, so links to them become plain text.
  const shown = (withoutTitle ? text.replace(/^# .*\n/, "") : text).replaceAll(
    /\[([^\]]+)\]\([\w./-]+\.md[^)]*\)/g,
    "$1",
  );
  // The text ships with Adrift, so it is trusted.
  return <div class="text" dangerouslySetInnerHTML={{ __html: unbrokenHtml(marked.parse(shown, { async: false })) }} />;
}
