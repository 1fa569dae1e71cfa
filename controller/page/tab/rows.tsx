/** A row for each machine: its history or its log on the left, and its present on the right. */

import { useEffect, useMemo, useRef } from "preact/hooks";
import { extras } from "./extras.ts";
import type { RunProps } from "./props.ts";
import { reducedMotion } from "./reduced-motion.ts";
import { type Size, useSize } from "./size.ts";
import { Canvas } from "./strip/canvas.tsx";
import { handleStrip, type ShownStrip, zoomByWheel } from "./strip/drag.ts";
import { Histories } from "./strip/histories.tsx";
import type { OverviewView } from "./strip/overview.ts";
import type { Period } from "./strip/period.ts";
import { drawStrip } from "./strip/strip.ts";
import { StripNote } from "./strip/strip-note.tsx";
import { layOut } from "./table/layout.ts";
import { Table } from "./table/table.tsx";

/** Room for the labels above the first row, and below the last. */
const top = 48;
const stackedTop = 34;
const bottom = 8;

export type RowsProps = RunProps & Pick<OverviewView, "boards" | "slits" | "theme">;

export function Rows({ player, branch, boards, slits, theme }: RowsProps) {
  const [strip, stripSize] = useSize<HTMLDivElement>();
  const [side, sideSize] = useSize<HTMLDivElement>();
  const { film } = branch;
  const { bench, summary } = film;
  const { nowUs, spanUs } = player;
  // On a narrow page the table is below the strip, and each has rows of its own. Brokers have no history.
  const isStacked = stripSize.height !== sideSize.height;
  const layout = useMemo(
    () => layOut(bench, isStacked ? stackedTop : top, sideSize.height - bottom),
    [bench, isStacked, sideSize.height],
  );
  const { rows } = useMemo(
    () => (isStacked ? layOut({ ...bench, brokers: [] }, stackedTop, stripSize.height) : layout),
    [bench, isStacked, layout, stripSize.height],
  );
  const view = { film, slits, theme, nowUs: nowUs.value, spanUs: spanUs.value };
  useEffect(() => zoomByWheel(strip.current, player), [strip, player]);
  const paper =
    player.isPlaying.value && reducedMotion.matches ? stillPaper(view, stripSize) : { ...view, ...stripSize };
  const explained = player.explained.value;
  const stripView = { ...paper, rows, fontSize: isStacked ? 14 : 16, isExplained: explained !== null };
  const present: ShownStrip = { view: stripView, branch, aheadUs: 0 };
  const shown = useRef(present);
  shown.current = present;
  const pointer = useMemo(() => handleStrip(player, shown), [player]);
  const shows = player.ui.view.value;
  const { LogsWithTraffic, Panel } = extras.value ?? {};
  return (
    <>
      {film.services.length > 0 && Panel !== undefined && <Panel player={player} film={film} />}
      <div class="strip" ref={strip} {...pointer}>
        <Canvas
          {...paper}
          draw={(canvas) => {
            if (shows === "logs") return;
            drawStrip(canvas, stripView);
            extras.value?.drawMessageTexts(canvas, stripView);
            if (explained !== null) extras.value?.drawExplanation(canvas, stripView, explained);
          }}
        />
        <ul class="names" aria-hidden="true">
          {rows.map(({ kind, name, y }) => kind === "board" && <li style={{ top: `${y}px` }}>{name}</li>)}
        </ul>
        <StripNote player={player} rows={rows} />
        <Histories story={summary.story} boards={boards} nowUs={nowUs.value} />
      </div>
      {shows !== "messages" && LogsWithTraffic !== undefined && (
        <LogsWithTraffic
          player={player}
          film={film}
          nowUs={nowUs.value}
          focus={player.ui.logFocus.value}
          rows={isStacked ? undefined : rows}
          isLive={player.live !== null}
        />
      )}
      <div class="side" ref={side}>
        {sideSize.height > 0 && <Table player={player} film={film} nowUs={nowUs.value} layout={layout} {...sideSize} />}
      </div>
    </>
  );
}

/** For reduced motion: the strip stands still while it fills up, then jumps by half its width. */
function stillPaper<View extends Period>(view: View, { width, height }: Size): View & Size {
  const { nowUs, spanUs } = view;
  const emptyUs = spanUs / 2 - (nowUs % (spanUs / 2));
  const filled = 1 - emptyUs / spanUs;
  return { ...view, spanUs: spanUs * filled, width: width * filled, height };
}
