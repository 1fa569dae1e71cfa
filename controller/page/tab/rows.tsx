/** A row for each board, with its past, its log, or both. */

import { useMemo } from "preact/hooks";
import { Canvas } from "../diagram/canvas.tsx";
import { extras } from "./extras.ts";
import type { RunProps } from "./props.ts";
import { reducedMotion } from "./reduced-motion.ts";
import { type Size, useSize } from "./size.ts";
import { useTimelinePointer } from "./timeline/drag.ts";
import { Histories } from "./timeline/histories.tsx";
import { layOut } from "./timeline/layout.ts";
import type { OverviewView } from "./timeline/overview.ts";
import type { Period } from "./timeline/period.ts";
import { RowNames } from "./timeline/row-names.tsx";
import { drawTimeline } from "./timeline/timeline.ts";
import { TimelineNote } from "./timeline/timeline-note.tsx";

/** Room for the labels above the first row, and below the last. */
const top = 48;
const stackedTop = 34;
const bottom = 8;

export type RowsProps = RunProps & Pick<OverviewView, "boards" | "disconnections" | "theme">;

export function Rows({ player, branch, boards, disconnections, theme }: RowsProps) {
  const [timeline, timelineSize] = useSize<HTMLDivElement>();
  const { film } = branch;
  const { bench, summary } = film;
  const { nowUs, spanUs } = player;
  const isStacked = matchMedia("(max-width: 1000px)").matches;
  const rows = useMemo(
    () => layOut(bench, isStacked ? stackedTop : top, timelineSize.height - bottom),
    [bench, isStacked, timelineSize.height],
  );
  const view = { film, disconnections, theme, nowUs: nowUs.value, spanUs: spanUs.value };
  const paper =
    player.isPlaying.value && reducedMotion.matches ? stillPaper(view, timelineSize) : { ...view, ...timelineSize };
  const explained = player.explained.value;
  const timelineView = { ...paper, rows, fontSize: isStacked ? 14 : 16, isExplained: explained !== null };
  const pointer = useTimelinePointer(player, timeline, { view: timelineView, branch, aheadUs: 0 });
  const shows = player.ui.view.value;
  const { LogView } = extras.value ?? {};
  return (
    <>
      <div class="timeline-view" ref={timeline} {...pointer}>
        <Canvas
          {...paper}
          draw={(canvas) => {
            if (shows === "logs") return;
            drawTimeline(canvas, timelineView);
            extras.value?.drawMessageTexts(canvas, timelineView);
            if (explained !== null) extras.value?.drawExplanation(canvas, timelineView, explained);
          }}
        />
        <RowNames rows={rows} />
        <TimelineNote player={player} rows={rows} />
        <Histories story={summary.story} boards={boards} nowUs={nowUs.value} />
      </div>
      {shows !== "messages" && LogView !== undefined && (
        <LogView
          film={film}
          nowUs={nowUs.value}
          focus={player.ui.logFocus.value}
          rows={isStacked ? undefined : rows}
          isLive={player.live !== null}
        />
      )}
    </>
  );
}

/** For reduced motion: the timeline stands still while it fills up, then jumps by half its width. */
function stillPaper<View extends Period>(view: View, { width, height }: Size): View & Size {
  const { nowUs, spanUs } = view;
  const emptyUs = spanUs / 2 - (nowUs % (spanUs / 2));
  const filled = 1 - emptyUs / spanUs;
  return { ...view, spanUs: spanUs * filled, width: width * filled, height };
}
