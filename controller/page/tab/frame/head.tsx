/** The page header: what is shown, and a sentence about the latest event. */

import { useState } from "preact/hooks";
import type { StoryLine } from "../../../base/story-line.ts";
import { spanAt } from "../bench/board-state.ts";
import { type Branch, storedEndUs } from "../branch.ts";
import type { LiveBench } from "../live.ts";
import type { Player } from "../player.ts";
import type { PageProps, RunProps } from "../props.ts";
import { ownOperations } from "../sandbox/own-operations.ts";
import { formatMoment } from "../time.ts";
import { HelpButtons } from "./help-buttons.tsx";
import { lineHeadline } from "./line-headline.ts";
import { Moments } from "./moments.tsx";
import { Navigation } from "./navigation.tsx";

export function Head({ player, branch, embedded, onOpen }: PageProps) {
  const [isStoryOpen, setStoryOpen] = useState(false);
  const nowUs = player.nowUs.value;
  const hint = player.ui.hint.value;
  const { atUs, text } = headlineOf(player, branch);
  return (
    <header class="head">
      <Navigation player={player} branch={branch} embedded={embedded} onOpen={onOpen} />
      <HelpButtons player={player} />
      {player.live !== null && <Task live={player.live} />}
      <h1 class={hint === null ? "" : "hint"}>
        <Moments at={formatMoment(atUs, player.spanUs.value)} now={formatMoment(nowUs, player.spanUs.value)} />
        <button type="button" aria-expanded={isStoryOpen} onClick={() => setStoryOpen(!isStoryOpen)}>
          <span aria-live="polite">{text}</span>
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

/** The sentence at the top, and the moment that it describes. */
function headlineOf({ live, ui, explained, nowUs }: Player, branch: Branch): Pick<StoryLine, "atUs" | "text"> {
  const { summary, bench } = branch.film;
  const present = live?.notice.value ?? ui.hint.value;
  if (present !== null) return { atUs: nowUs.value, text: present };
  if (explained.value !== null) return { atUs: explained.value.chain.event.atUs, text: explained.value.text };
  const line = summary.story.findLast(({ atUs }) => atUs <= nowUs.value);
  const endUs = storedEndUs(branch);
  if (nowUs.value >= endUs && line?.kind !== "wrong" && (line?.atUs ?? 0) <= endUs)
    return { atUs: endUs, text: "The stored run ends here." };
  const operations = ui.view.value === "bench" ? ownOperations(branch, nowUs.value) : [];
  const own = operations
    .map(({ news }) => news)
    .sort((one, other) => one.atUs - other.atUs)
    .at(-1);
  // The story has one line for a whole election, at its end. The bench shows its beginning for seconds.
  for (const [board, spans] of ui.view.value === "bench" ? summary.boards.entries() : []) {
    const { state, fromUs, isCutOff } = spanAt(spans, nowUs.value);
    if (state !== "candidate" || isCutOff || fromUs <= Math.max(line?.atUs ?? 0, own?.atUs ?? 0)) continue;
    return { atUs: fromUs, text: `${bench.boards[board]?.name} wants to lead, and asks the others for their votes.` };
  }
  // A wrong answer has its own line, at the same moment.
  if (own !== undefined && (line?.kind === "wrong" ? own.atUs > line.atUs : own.atUs >= (line?.atUs ?? 0))) return own;
  if (line === undefined) return { atUs: 0, text: "The boards start, and wait for a leader." };
  return { atUs: line.atUs, text: lineHeadline(branch.film, line, nowUs.value) };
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
