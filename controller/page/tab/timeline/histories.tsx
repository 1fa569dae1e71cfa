/** The history of each board as text, for screen readers: they cannot read the timeline. */

import { useMemo } from "preact/hooks";
import type { StoryLine } from "../../../base/story-line.ts";
import { formatMoment } from "../time.ts";

type HistoriesProps = {
  readonly story: readonly StoryLine[];
  readonly boards: readonly string[];
  readonly nowUs: number;
};

export function Histories({ story, boards, nowUs }: HistoriesProps) {
  const past = story.filter(({ atUs }) => atUs <= nowUs);
  // Most frames add nothing to the text.
  return useMemo(
    () => (
      <div class="unseen">
        {boards.map((board) => (
          <section key={board} aria-label={`History of ${board}`}>
            <ol>
              {sentencesAbout(board, past).map(({ atUs, text }, at) => (
                <li key={at}>
                  {formatMoment(atUs, 0)}: {text}
                </li>
              ))}
            </ol>
          </section>
        ))}
      </div>
    ),
    [boards, past.length],
  );
}

function sentencesAbout(board: string, story: readonly StoryLine[]): readonly StoryLine[] {
  const name = new RegExp(`\\b${board}\\b(?!-)`);
  return story.filter(({ text }) => name.test(text));
}
