/** The page header: what is shown, and a sentence about the latest event. */

import { useState } from "preact/hooks";
import { Aids } from "./aids.tsx";
import type { LiveBench } from "./live.ts";
import { Navigation } from "./navigation.tsx";
import type { PageProps, RunProps } from "./props.ts";
import { formatMoment } from "./time.ts";

export function Head({ player, branch, ready, onOpen }: PageProps) {
  const [isStoryOpen, setStoryOpen] = useState(false);
  const { film } = branch;
  const nowUs = player.nowUs.value;
  const hint = player.ui.hint.value;
  const sentence = film.summary.story.findLast(({ atUs }) => atUs <= nowUs);
  return (
    <header class="head">
      <Navigation player={player} branch={branch} ready={ready} onOpen={onOpen} />
      <Aids player={player} />
      {player.live !== null && <Task live={player.live} />}
      <h1 class={hint === null ? "" : "hint"}>
        <time>{formatMoment(nowUs, player.spanUs.value)}</time>
        <button type="button" aria-expanded={isStoryOpen} onClick={() => setStoryOpen(!isStoryOpen)}>
          <span aria-live="polite">
            {player.live?.notice.value ??
              hint ??
              player.explained.value?.text ??
              headline(sentence?.text ?? "The boards start, and wait for a leader.")}
          </span>
        </button>
      </h1>
      {isStoryOpen && <Story player={player} branch={branch} onClose={() => setStoryOpen(false)} />}
    </header>
  );
}

/** What a person should do at the bench now. The terminal shows the same request, and it can be answered in either. */
function Task({ live }: { readonly live: LiveBench }) {
  const request = live.request.value;
  if (request === null) return null;
  return (
    <div class="task" role="alert">
      <p>{request.text}</p>
      <button type="button" onClick={() => live.answer("entered")}>
        Enter
      </button>
      <button type="button" class="quiet" onClick={() => live.answer("declined")}>
        never mind
      </button>
    </div>
  );
}

/** The first sentence of a line of the story. The others follow in the whole story. */
function headline(text: string): string {
  const end = text.indexOf(". ");
  return end === -1 ? text : text.slice(0, end + 1);
}

/** The whole story so far. Clicking a line seeks to its moment. */
function Story({ player, branch, onClose }: RunProps & { readonly onClose: () => void }) {
  return (
    <ol class="story">
      {branch.film.summary.story.map(({ atUs, text }, at) => (
        <li key={at} class={atUs > player.nowUs.value ? "future" : ""}>
          <button
            type="button"
            onClick={() => {
              player.seek(atUs);
              onClose();
            }}
          >
            <time>{formatMoment(atUs, player.spanUs.value)}</time> {text}
          </button>
        </li>
      ))}
    </ol>
  );
}
