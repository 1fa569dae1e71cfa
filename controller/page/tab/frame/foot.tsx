/** The page footer: the controls, and an overview of the whole run. Clicking the overview seeks to that moment. */

import type { ComponentChildren } from "preact";
import { Canvas } from "../../diagram/canvas.tsx";
import type { Player } from "../player.ts";
import { useSize } from "../size.ts";
import { formatMoment } from "../time.ts";
import { pickTime } from "../timeline/drag.ts";
import { drawOverview, type OverviewView, overviewPeriod } from "../timeline/overview.ts";
import { Controls } from "./controls.tsx";

type FootProps = {
  readonly player: Player;
  readonly view: Omit<OverviewView, "width" | "height">;
  /** More controls, which take their room from the overview. */
  readonly children?: ComponentChildren;
};

export function Foot({ player, view, children }: FootProps) {
  const [overview, size] = useSize<HTMLDivElement>();
  const period = overviewPeriod(view);
  return (
    <footer class="foot">
      <Controls player={player} />
      <div
        class="overview"
        ref={overview}
        role="slider"
        tabIndex={0}
        aria-label="The shown moment"
        aria-valuemin={period.fromUs / 1_000_000}
        aria-valuemax={period.toUs / 1_000_000}
        aria-valuenow={view.nowUs / 1_000_000}
        aria-valuetext={formatMoment(view.nowUs, player.spanUs.value)}
        {...pickTime(player, period)}
      >
        <Canvas {...size} draw={(canvas) => drawOverview(canvas, { ...view, ...size })} />
      </div>
      {children}
    </footer>
  );
}
