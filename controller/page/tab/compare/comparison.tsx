/** Two runs, A above B, over one time axis. */

import { useMemo } from "preact/hooks";
import { seconds } from "../../../base/words.ts";
import type { ComparisonProps } from "../extras.ts";
import { CopyLink, exactHash } from "../frame/copy-link.tsx";
import { Foot } from "../frame/foot.tsx";
import { HelpButtons } from "../frame/help-buttons.tsx";
import { Moments } from "../frame/moments.tsx";
import { HomeLink } from "../start/screen.tsx";
import { useDisconnections, useTheme } from "../timeline/hooks.ts";
import { align } from "./align.ts";
import { costRows } from "./costs.ts";
import { differenceOf } from "./difference.ts";
import { Figures } from "./figures.tsx";
import { Half } from "./half.tsx";
import { titlesOf } from "./titles.ts";

export function Comparison({ player, runs, embedded }: ComparisonProps) {
  const [{ run, film }, lower] = runs;
  const { branches, current, nowUs, spanUs } = player;
  const { zeroUs, zeroName, recoveries } = align(runs);
  const untilUs = Math.min(run.experiment.durationUs, film.summary.endUs, lower.film.summary.endUs);
  const costs = useMemo(() => costRows(runs, untilUs), [...runs, untilUs]);
  const { sentence, rows } = differenceOf([film.summary, lower.film.summary], recoveries, costs);
  const titles = titlesOf([run, lower.run]);
  const theme = useTheme(player);
  const disconnections = [useDisconnections(film), useDisconnections(lower.film)] as const;
  const sinceZeroUs = nowUs.value - zeroUs[0];
  const view = { theme, nowUs: nowUs.value, spanUs: spanUs.value };
  const explained = player.explained.value;
  const explainedUs = explained && explained.chain.event.atUs - zeroUs[explained.film === film ? 0 : 1];
  const half = (place: 0 | 1) => ({
    player,
    branch: runs[place],
    title: titles[place],
    view: {
      ...view,
      ...disconnections[place],
      nowUs: sinceZeroUs + zeroUs[place],
      zero: { us: zeroUs[place], name: zeroName },
    },
  });
  return (
    <>
      <header class="head">
        <nav aria-label="What is shown">
          <HomeLink player={player} />
          <span>two runs, aligned at the {zeroName}</span>
          <button type="button" class="quiet" onClick={() => player.exchange(sinceZeroUs + zeroUs[1])}>
            exchange A and B
          </button>
          <button type="button" class="quiet" onClick={() => player.compare(null)}>
            show only A
          </button>
          <CopyLink hashOf={() => exactHash(player, embedded)} />
        </nav>
        <HelpButtons player={player} />
        <h1>
          <Moments at={explainedUs === null ? null : signed(explainedUs)} now={signed(sinceZeroUs)} />
          <span aria-live="polite">
            {explained === null ? sentence : `${explained.film === film ? "A" : "B"}: ${explained.text}`}
          </span>
        </h1>
      </header>
      <Figures rows={rows} />
      <Half name="A" {...half(0)} />
      <Half name="B" {...half(1)} />
      <Foot
        player={player}
        view={{ ...view, ...disconnections[0], film, branches: branches.value, current: current.value }}
      />
    </>
  );
}

function signed(us: number): string {
  return `${us < 0 ? "−" : "+"}${seconds(Math.abs(us))}`;
}
