/** The page's view of the bench, with cables to cut, and the slow motion that its messages need. */

import { useLayoutEffect } from "preact/hooks";
import { isVote } from "../../film/film-message.ts";
import type { RunProps } from "../props.ts";
import { spanAt } from "../table/board-state.ts";
import { CableLine } from "../table/cable-line.tsx";
import { cableAt } from "../table/cable-state.ts";
import { pacedUs } from "../travel/pace.ts";
import { benchFlights, type FlightChoice } from "./bench-flights.ts";
import { BenchPicture } from "./bench-picture.tsx";

/** A slowed flight lasts as long as this much of the run does otherwise, so the page's speed controls both. */
const flightLikeUs = 90_000;
const flightsMs = { min: 300, max: 4_000 } as const;
/** The least real time for which any other message is drawn. */
const stretchSeconds = 0.4;
/** The first timers are short, and a class needs time to predict the candidate. */
const startShare = 1 / 3;

export function BenchView({ player, branch: { film, run } }: RunProps) {
  const { live, acts, ui } = player;
  const nowUs = player.nowUs.value;
  const speed = live?.isPresent.value === true ? 1_000_000 : player.speed.value;
  const flightMs = Math.min(flightsMs.max, (1_000 * flightLikeUs) / speed);
  const isPlaying = player.isPlaying.value;
  // With other clients, there is always an entry on its way.
  const isAlone = run.experiment.workload.clients === 0 && live === null;
  const choice: FlightChoice = {
    isWanted: () => true,
    isSlow: (message) =>
      (flightMs >= flightsMs.min || !isPlaying) && (isVote(message) || (isAlone && message.kind !== "heartbeat")),
    stretchUs: isPlaying ? stretchSeconds * speed : 0,
  };
  useLayoutEffect(() => {
    const isStart =
      film.summary.boards.every((spans) => spanAt(spans, nowUs).term === 0) &&
      nowUs < 1_000 * film.bench.timing.electionMinMs;
    player.pace = (usual) => {
      const frame = { ...usual, usualToUs: usual.nowUs + (usual.usualToUs - usual.nowUs) * (isStart ? startShare : 1) };
      const flights = benchFlights(film, frame.nowUs, frame.usualToUs, choice);
      return pacedUs(
        flights.filter(({ isStretched }) => !isStretched),
        frame,
        flightMs,
      );
    };
    return () => {
      player.pace = null;
    };
  });
  return (
    <BenchPicture
      {...{ film, nowUs }}
      bench={film.bench}
      flights={benchFlights(film, nowUs, nowUs, choice)}
      note={`The number is a board's term, and the ring its timer.${player.isRecorded.value ? "" : " Click a cable to cut it."}`}
      drawCable={({ name, curve }) => (
        <CableLine
          key={name}
          {...{ player, name, curve }}
          now={cableAt(film, name, nowUs, acts.cutCables.value.has(name), live)}
        />
      )}
      attributesOf={(name) => ({
        role: "button",
        tabindex: 0,
        class: ui.selected.value === name ? "marked" : "",
        onClick: () => {
          ui.selected.value = ui.selected.value === name ? null : name;
        },
      })}
    />
  );
}
