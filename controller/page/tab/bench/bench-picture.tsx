/** The bench at one moment: the boards around their switch, and the messages on its cables. */

import type { ComponentChildren, SVGAttributes } from "preact";
import { useMemo } from "preact/hooks";
import type { Bench } from "../../../../hardware/bench.ts";
import { type Film, outagesAt } from "../../film/film.ts";
import { isWithholding, sidesAt } from "../sandbox/split.ts";
import { useSize } from "../size.ts";
import { drawnCables } from "../table/cable-state.ts";
import type { Flight } from "../travel/flight.ts";
import { BoardCard } from "./board-card.tsx";
import { Parcels } from "./parcels.tsx";
import { type PlacedCable, type PlacedNode, placeBench } from "./places.ts";

type BenchPictureProps = {
  readonly film: Film;
  /** The part of the film's bench that is drawn. */
  readonly bench: Bench;
  readonly nowUs: number;
  readonly flights: readonly Flight[];
  readonly drawCable: (cable: PlacedCable) => ComponentChildren;
  readonly attributesOf: (board: string) => SVGAttributes<SVGGElement> | null;
  /** A line below the picture, unless a split needs that line. */
  readonly note?: string;
};

export function BenchPicture({ film, bench, nowUs, flights, drawCable, attributesOf, note }: BenchPictureProps) {
  const [element, size] = useSize<HTMLDivElement>();
  const places = useMemo(() => placeBench({ ...bench, cables: drawnCables(bench) }, size), [bench, size]);
  const { width, height, isUpright, nodes, cables } = places;
  const sides = isWithholding(film, nowUs) ? sidesAt(film, nowUs).map((side) => side.join(", ")) : [];
  const split = sides.length > 1 ? `The broker keeps ${sides.join(" apart from ")}` : undefined;
  return (
    <div class={isUpright ? "bench upright" : "bench"}>
      <div ref={element}>
        {size.height > 0 && (
          <svg
            class="table"
            viewBox={`${-width / 2} ${-height / 2} ${width} ${height}`}
            role="group"
            aria-label="The bench"
          >
            {cables.map(drawCable)}
            <Parcels {...{ film, nowUs, places, flights }}>
              {nodes.map((node) =>
                node.kind === "board" ? (
                  <BoardCard
                    key={node.name}
                    {...{ film, nowUs, node, isUpright }}
                    attributes={attributesOf(node.name)}
                  />
                ) : (
                  <Device key={node.name} {...{ film, nowUs, node }} />
                ),
              )}
            </Parcels>
          </svg>
        )}
      </div>
      {(split ?? note) !== undefined && <p class={split === undefined ? "" : "split"}>{split ?? note}</p>}
    </div>
  );
}

/** A switch, or a broker's own machine. */
function Device({ film, nowUs, node }: Pick<BenchPictureProps, "film" | "nowUs"> & { readonly node: PlacedNode }) {
  const { kind, name, x, y, width, height } = node;
  const isDown = outagesAt(film, nowUs).some((each) => each.kind === "node" && each.name === name);
  return (
    <g class={`${kind} ${isDown ? "down" : ""}`} transform={`translate(${x} ${y})`}>
      <rect class="body" x={-width / 2} y={-height / 2} width={width} height={height} rx={7} />
      <text y={5}>{isDown ? `× ${name}` : name}</text>
    </g>
  );
}
