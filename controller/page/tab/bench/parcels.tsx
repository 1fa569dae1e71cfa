/** The messages on the bench's cables. */

import type { ComponentChildren } from "preact";
import type { Film } from "../../film/film.ts";
import { reducedMotion } from "../reduced-motion.ts";
import { inTerm } from "../theme.ts";
import { arrives, type Flight, progressOf } from "../travel/flight.ts";
import { type Box, overlap, type Places } from "./places.ts";
import { covered, wayOf } from "./ways.ts";

type ParcelsProps = {
  readonly film: Film;
  readonly nowUs: number;
  readonly places: Places;
  readonly flights: readonly Flight[];
  /** The machines. They cover the messages' trails, but not the messages. */
  readonly children: ComponentChildren;
};

/** A message has a label where that covers no machine and no other label. Otherwise it is a dot. */
export function Parcels({ film, nowUs, places, flights, children }: ParcelsProps) {
  const taken: Box[] = [...places.nodes];
  const fontSize = places.isUpright ? 14 : 20;
  const byImportance = flights.toSorted((one, other) => Number(one.isStretched ?? 0) - Number(other.isStretched ?? 0));
  const parcels = byImportance.flatMap((flight) => {
    const way = wayOf(film, places, flight, nowUs);
    const progress = reducedMotion.matches ? (arrives(flight) ? 0.8 : 1) : progressOf(flight, nowUs);
    const points = covered(way.points, progress);
    const tip = points.at(-1);
    if (tip === undefined) return [];
    const isStopped = progress === 1 && !arrives(flight);
    const { name, detail, term, isReply } = flight;
    const text = isStopped ? way.loss : name === "heartbeat" && isReply ? "" : name;
    const box = { ...tip, width: fontSize * (0.56 * text.length + 1), height: 1.5 * fontSize };
    const hasLabel = text !== "" && !taken.some((other) => overlap(box, other));
    if (hasLabel) taken.push(box);
    // A pre-vote names a term that no board has yet.
    const isPreVote = `${name} ${detail}`.includes("pre-vote");
    const look = inTerm(isPreVote ? 0 : term, isStopped ? "stopped" : isReply ? "reply" : "");
    return [{ flight, points, isStopped, text: hasLabel ? text : "", box, look }];
  });
  return (
    <>
      <g class="parcels">
        {parcels.map(
          ({ flight, points, look }) =>
            !flight.isStretched && <polyline {...look} points={points.map(({ x, y }) => `${x},${y}`).join(" ")} />,
        )}
      </g>
      {children}
      <g class="parcels" font-size={fontSize}>
        {parcels
          .sort((one, other) => one.text.length - other.text.length)
          .map(({ isStopped, text, box: { x, y, width, height }, look }) => (
            <g {...look} transform={`translate(${x} ${y})`}>
              {text !== "" ? (
                <>
                  <rect x={-width / 2} y={-height / 2} width={width} height={height} rx={height / 2} />
                  <text y={0.34 * fontSize}>{text}</text>
                </>
              ) : isStopped ? (
                <path d="M-10-10 10 10M10-10-10 10" />
              ) : (
                <circle r={0.45 * fontSize} />
              )}
            </g>
          ))}
      </g>
    </>
  );
}
