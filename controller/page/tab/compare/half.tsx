/** One of two compared runs: its rows, and its cluster view beside them. */

import { useMemo } from "preact/hooks";
import { ClusterView } from "../../cluster-view/cluster-view.tsx";
import { Canvas } from "../../diagram/canvas.tsx";
import { filmWiring } from "../bench/film-view.ts";
import { runPanels } from "../bench/run-panels.ts";
import { messagesAt, stretchUsOf } from "../bench/traffic.ts";
import type { Branch } from "../branch.ts";
import { drawExplanation } from "../cause/draw.ts";
import type { Player } from "../player.ts";
import { serviceAt } from "../services/shown-service.ts";
import { type Size, useSize } from "../size.ts";
import { useTimelinePointer } from "../timeline/drag.ts";
import type { TimelineView } from "../timeline/drawing.ts";
import { layOut } from "../timeline/layout.ts";
import { drawMessageTexts } from "../timeline/message-texts.ts";
import { RowNames } from "../timeline/row-names.tsx";
import { drawTimeline } from "../timeline/timeline.ts";
import { TimelineNote } from "../timeline/timeline-note.tsx";

type HalfProps = {
  readonly player: Player;
  readonly name: "A" | "B";
  readonly title: string;
  readonly branch: Branch;
  readonly view: Pick<TimelineView, "nowUs" | "spanUs" | "zero" | "disconnections" | "theme">;
};

/** Room for the labels above the first row, and below the last. */
const top = 40;
const bottom = 4;

export function Half({ player, name, title, branch, view }: HalfProps) {
  const [timeline, size] = useSize<HTMLDivElement>();
  const { film } = branch;
  const { bench, summary } = film;
  const rows = useMemo(() => layOut(bench, top, size.height - bottom), [bench, size.height]);
  const nowUs = Math.min(view.nowUs, summary.endUs);
  const panels = runPanels(film, nowUs, { parts: ["roles", "terms"], isNarrow: true, hasUser: false });
  const service = serviceAt(branch, nowUs, stretchUsOf(player, film));
  const wiring = service?.wiring ?? filmWiring(film, nowUs, panels, false);
  // Half a window has room only for the top of each panel.
  const machines = wiring.machines.map(({ log: _, lines = [], ...panel }) => ({
    ...panel,
    lines: lines.slice(0, panel.role ? 1 : 2),
  }));
  const explained = player.explained.value;
  const isExplained = explained?.film === film;
  const paper = { ...until(summary.endUs, { ...view, ...size }), film, rows, fontSize: 14, isExplained };
  const pointer = useTimelinePointer(player, timeline, {
    view: paper,
    branch,
    aheadUs: player.nowUs.value - view.nowUs,
  });
  return (
    <section class={`half ${name}`} aria-label={`${name}: ${title}`}>
      <header>
        <h2>
          <b>{name}</b> {title}
        </h2>
        <p>{summary.story.findLast(({ atUs }) => atUs <= nowUs)?.text}</p>
      </header>
      <div class="timeline-view" ref={timeline} {...pointer}>
        <Canvas
          {...paper}
          draw={(canvas) => {
            drawTimeline(canvas, paper);
            drawMessageTexts(canvas, paper);
            if (isExplained) drawExplanation(canvas, paper, explained);
          }}
        />
        <RowNames rows={rows} />
        {(isExplained || (explained === null && name === "A")) && <TimelineNote player={player} rows={rows} />}
      </div>
      <ClusterView
        data={{ ...wiring, machines, messages: service?.messages ?? messagesAt(player, film, nowUs, panels, false) }}
      />
    </section>
  );
}

/** The other run may be longer: once this one has ended, its timeline scrolls out of view to the left. */
function until<View extends Size & Pick<TimelineView, "nowUs" | "spanUs">>(endUs: number, view: View): View {
  const { nowUs, spanUs, width } = view;
  const share = Math.max(0, 1 - Math.max(0, nowUs - endUs) / spanUs);
  return { ...view, nowUs: Math.min(nowUs, endUs), spanUs: Math.max(1, spanUs * share), width: width * share };
}
