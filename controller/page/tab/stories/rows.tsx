/** The past of one run of a step: a row for each board, with time running to the right. */

import { Canvas } from "../../diagram/canvas.tsx";
import type { Film } from "../../film/film.ts";
import type { Player } from "../player.ts";
import { useSize } from "../size.ts";
import type { TimelineView } from "../timeline/drawing.ts";
import { useDisconnections, useTheme } from "../timeline/hooks.ts";
import { boardRows } from "../timeline/layout.ts";
import { RowNames } from "../timeline/row-names.tsx";
import { drawTimeline } from "../timeline/timeline.ts";
import type { FilmReading } from "./film-reading.ts";

type RowsProps = { readonly reading: FilmReading; readonly page: Player; readonly film: Film };

const axisHeight = 31;
const smallRowHeight = 15;
/** Shorter small rows would not reach back to the cause of an election. */
const smallSpanUsMin = 600_000;

export function StepRows({ reading: { step, player }, page, film }: RowsProps) {
  const isSmall = step.show.includes("cluster");
  const [element, { width, height }] = useSize<HTMLDivElement>();
  const theme = useTheme(page);
  const { boards, disconnections } = useDisconnections(film);
  const rowHeight = (height - axisHeight) / boards.length;
  const rows = boardRows(boards, axisHeight, rowHeight);
  const view: TimelineView = {
    ...{ film, rows, disconnections, theme, width, height, nowUs: player.nowUs.value, isExplained: false },
    spanUs: Math.max(isSmall ? smallSpanUsMin : 0, player.spanUs.value),
    fontSize: isSmall || width < 800 ? 15 : 18,
    only: !isSmall && step.show.includes("terms") ? "terms" : "roles",
  };
  return (
    <div
      class="step-rows"
      ref={element}
      style={{ flex: isSmall ? `0 0 ${axisHeight + boards.length * smallRowHeight}px` : "1" }}
    >
      {width > 0 && <Canvas {...view} draw={(canvas) => drawTimeline(canvas, view)} />}
      <RowNames rows={[{ kind: "board", name: "now", y: 10, height: 0 }, ...rows]} />
    </div>
  );
}
