/** The page's view of logs, with the messages that travel between its rows, and the slow motion that they need. */

import { signal } from "@preact/signals-core";
import { useEffect } from "preact/hooks";
import type { Film } from "../../film/film.ts";
import { hasAllMessages } from "../../film/film-message.ts";
import { LogView, type LogViewProps } from "../log-view/view.tsx";
import type { Player } from "../player.ts";
import { boardFlights } from "./board-flights.ts";
import { clientFlights } from "./client-flights.ts";
import type { Flight } from "./flight.ts";
import { pacedUs } from "./pace.ts";

export type LogsWithTrafficProps = LogViewProps & { readonly player: Player };

/** Which messages travel. */
const choices = { news: "messages with news", all: "all messages", none: "no messages" } as const;
const chosen = signal<string>("news");

/** One flight lasts as long as this much of the run does otherwise, so the page's speed controls both. */
const flightLikeUs = 250_000;
const flightMsMax = 4_000;
/** Faster flights would only flicker. */
const flightMsMin = 100;

export function LogsWithTraffic({ player, ...props }: LogsWithTrafficProps) {
  const { film, nowUs } = props;
  // Real benches do not report when messages arrive, and learners' nodes have kinds of their own.
  const hasLane = player.ui.view.value === "logs" && hasAllMessages(film) && film.summary.messageTexts === undefined;
  const flightMs = Math.min(flightMsMax, (1_000 * flightLikeUs) / player.speed.value);
  const choice = hasLane && (flightMs >= flightMsMin || !player.isPlaying.value) ? chosen.value : "none";
  useEffect(() => {
    if (choice === "none") return;
    player.pace = (frame) => pacedUs(flightsOf(film, frame.nowUs, frame.usualToUs, choice), frame, flightMs);
    return () => {
      player.pace = null;
    };
  }, [player, film, choice, flightMs]);
  if (!hasLane) return <LogView {...props} />;
  const flights = choice === "none" ? [] : flightsOf(film, nowUs, nowUs, choice);
  return (
    <LogView {...props} traffic={{ flights, hasTerms: true, hasClient: !player.isRecorded.value }}>
      <label>
        slow motion for{" "}
        <select
          value={chosen.value}
          onChange={({ currentTarget }) => {
            chosen.value = currentTarget.value;
          }}
        >
          {Object.entries(choices).map(([value, text]) => (
            <option value={value}>{text}</option>
          ))}
        </select>
      </label>
    </LogView>
  );
}

function flightsOf(film: Film, fromUs: number, toUs: number, choice: string): readonly Flight[] {
  return [
    ...clientFlights(film, fromUs, toUs),
    ...boardFlights(film, fromUs, toUs, (_, isNews) => isNews || choice === "all"),
  ];
}
