/** The picture in the chosen view, and the whole run below it. */

import type { ComponentChildren } from "preact";
import { BenchView } from "./bench/bench-view.tsx";
import { extras } from "./extras.ts";
import { Foot } from "./frame/foot.tsx";
import { ViewChoice } from "./frame/view-choice.tsx";
import type { RunProps } from "./props.ts";
import { Rows } from "./rows.tsx";
import { useDisconnections, useTheme } from "./timeline/hooks.ts";

const firstHistoryUs = 3_000_000;

/** The children stand between the picture and the footer. */
export function Stage({ player, branch, children }: RunProps & { readonly children?: ComponentChildren }) {
  const { film } = branch;
  const { nowUs, spanUs, branches, current, ui } = player;
  const { boards, disconnections } = useDisconnections(film);
  const theme = useTheme(player);
  const isBench = ui.view.value === "bench";
  // The bench plays slowly, so its history begins short, and doubles whenever it is nearly full.
  const doublings = Math.max(0, Math.ceil(Math.log2((1.1 * player.seenUs) / firstHistoryUs)));
  const untilUs =
    isBench && player.live === null && !player.isRecorded.value ? firstHistoryUs * 2 ** doublings : undefined;
  const moment = { untilUs, nowUs: nowUs.value, spanUs: isBench ? 0 : spanUs.value };
  const { ServicePanels, serviceAt } = extras.value ?? {};
  return (
    <>
      <div class="stage">
        {film.services.length > 0 && ServicePanels !== undefined && <ServicePanels player={player} film={film} />}
        {!isBench && <Rows {...{ player, branch, boards, disconnections, theme }} />}
        <BenchView supply={serviceAt} {...{ player, branch }} view={ui.view.value} />
      </div>
      {children}
      <Foot
        player={player}
        view={{ film, boards, disconnections, theme, ...moment, branches: branches.value, current: current.value }}
      >
        <ViewChoice player={player} />
      </Foot>
    </>
  );
}
