/** The picture in the chosen view, and the whole run below it. */

import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import { BenchView } from "./bench/bench-view.tsx";
import { extras } from "./extras.ts";
import { Foot } from "./frame/foot.tsx";
import { ViewChoice } from "./frame/view-choice.tsx";
import type { RunProps } from "./props.ts";
import { Rows } from "./rows.tsx";
import { slitsOf } from "./strip/disconnections.ts";
import { machinesOf } from "./table/layout.ts";
import { readTheme } from "./theme.ts";

const firstHistoryUs = 3_000_000;

/** The children stand between the picture and the footer. */
export function Stage({ player, branch, children }: RunProps & { readonly children?: ComponentChildren }) {
  const { film } = branch;
  const { bench, summary } = film;
  const { nowUs, spanUs, branches, current, ui } = player;
  const boards = useMemo(
    () => machinesOf(bench).flatMap(({ kind, name }) => (kind === "board" ? [name] : [])),
    [bench],
  );
  const slits = useMemo(() => slitsOf(bench, boards, summary.outages), [bench, boards, summary]);
  const theme = useMemo(() => readTheme(document.documentElement), [ui.theme.value]);
  const isBench = ui.view.value === "bench";
  // The bench plays slowly, so its history begins short, and doubles whenever it is nearly full.
  const doublings = Math.max(0, Math.ceil(Math.log2((1.1 * player.seenUs) / firstHistoryUs)));
  const untilUs =
    isBench && player.live === null && !player.isRecorded.value ? firstHistoryUs * 2 ** doublings : undefined;
  const moment = { untilUs, nowUs: nowUs.value, spanUs: isBench ? 0 : spanUs.value };
  const { BoardMenu } = extras.value ?? {};
  return (
    <>
      {isBench ? <BenchView {...{ player, branch }} /> : <Rows {...{ player, branch, boards, slits, theme }} />}
      <ViewChoice player={player} />
      {children}
      <Foot
        player={player}
        view={{ film, boards, slits, theme, ...moment, branches: branches.value, current: current.value }}
      >
        {!player.isRecorded.value && BoardMenu !== undefined && <BoardMenu player={player} />}
      </Foot>
    </>
  );
}
