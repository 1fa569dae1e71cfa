/** The cache at the shown moment: its leader, and the last values of the counter that each leader has answered. */

import { groupBy } from "../../../../../device/lists.ts";
import type { CacheEvent } from "../../../../../sim/services/cache/events.ts";
import { dropEventsBefore } from "../../../../services/cache/leaders.ts";
import { formatWait, waitSentences } from "../answers.ts";
import type { ContentProps, ServicePanel } from "../service-panel.ts";
import { cacheAt, type Increment, lossSentences } from "./state.ts";

export const cachePanel: ServicePanel<CacheEvent> = {
  name: "cache",
  title: "Cache",
  subject: "cache",
  Content,
  dropEventsBefore,
};

const valuesMax = 7;

const modes: Readonly<Record<string, string>> = {
  "best-effort": "It answers first, and copies later.",
  majority: "It copies first, and answers afterwards.",
};

function Content({ player, film, events }: ContentProps<CacheEvent>) {
  const nowUs = player.nowUs.value;
  const cache = cacheAt(film, events, nowUs);
  const mode = modes[film.summary.figures?.find(({ name }) => name === "mode")?.text ?? ""];
  const last = cache.increments.at(-1);
  return (
    <div class="cache">
      <h2>{cache.leader === null ? "No board leads the cache" : `${cache.leader} leads the cache`}</h2>
      {cache.leader !== null && mode !== undefined && <p>{mode}</p>}
      {[...groupBy(cache.increments, ({ board }) => board)].map(([board, increments]) => (
        <Values key={board} board={board} increments={increments} />
      ))}
      {last !== undefined && <p>{`The last answer, to ${last.client}, took ${formatWait(last)}.`}</p>}
      {waitSentences(film, nowUs, "add").map((text) => (
        <p>{text}</p>
      ))}
      {lossSentences(cache).map((text) => (
        <p class="loss">{text}</p>
      ))}
    </div>
  );
}

type ValuesProps = { readonly board: string | null; readonly increments: readonly Increment[] };

const labels = { answered: "", alone: "no copy", lost: "lost" } as const;

function Values({ board, increments }: ValuesProps) {
  return (
    <>
      <h3>{`The counter, as ${board} answered it`}</h3>
      <ol class="counter">
        {increments.slice(-valuesMax).map(({ result, client, fate }) => (
          <li class={fate}>
            <b>{result}</b>
            <span>{`to ${client}`}</span>
            <span>{labels[fate]}</span>
          </li>
        ))}
      </ol>
    </>
  );
}
