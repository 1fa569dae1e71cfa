/** The picture of a step: only the parts that it asks for. */

import { useMemo } from "preact/hooks";
import type { Bench } from "../../../../hardware/model.ts";
import type { Part } from "../../stories/story.ts";
import type { Branch } from "../branch.ts";
import { Canvas } from "../canvas.tsx";
import { drawExplanation } from "../cause/draw.ts";
import type { StripView } from "../drawing.ts";
import { type Layout, layOut } from "../layout.ts";
import type { Player } from "../player.ts";
import { panels } from "../services/panels.ts";
import { Sections } from "../services/sections.tsx";
import { useSize } from "../size.ts";
import { slitsOf } from "../slits.ts";
import { drawStrip } from "../strip.ts";
import { readTheme } from "../theme.ts";
import { Verdict } from "../verdict.tsx";
import { Boards } from "./boards.tsx";
import { Client } from "./client.tsx";
import type { Reading } from "./reading.ts";

type PictureProps = { readonly reading: Reading; readonly page: Player };

export function Picture({ reading, page }: PictureProps) {
  const { step, player } = reading;
  const { branch, beside, show } = step;
  const has = (part: Part): boolean => show.includes(part);
  const runs = beside === null ? [branch] : [branch, beside];
  return (
    <div class={`step-picture ${show.map((part) => `with-${part}`).join(" ")}`}>
      {has("verdict") && <Verdict player={player} branch={branch} />}
      {has("client") && <Client film={branch.film} sinceUs={step.fromUs} nowUs={player.nowUs.value} />}
      <div class="step-parts">
        {has("service") && <Service player={player} branch={branch} />}
        {(has("strip") || has("boards")) && (
          <div class="step-runs">
            {runs.map((each, at) => (
              <Run key={at} reading={reading} page={page} branch={each} />
            ))}
          </div>
        )}
      </div>
    </div>
  );
}

function Service({ player, branch: { film } }: { readonly player: Player; readonly branch: Branch }) {
  return (
    <section class="service open" aria-label="The service" tabindex={0}>
      {film.services.map((name) => {
        const Content = panels.find((panel) => panel.name === name)?.Content;
        if (Content === undefined) return <Sections key={name} sections={film.summary.sections[name] ?? []} />;
        return <Content key={name} player={player} film={film} events={film.serviceEvents[name] ?? []} />;
      })}
    </section>
  );
}

/** The widths of the boards with their cables, and the narrowest strip that leaves room for the wide ones. */
const boardsWidths = { wide: 440, narrow: 190 } as const;
const stripWidthMin = 300;
/** Room for the time axis. */
const axisHeight = 40;
const rowHeightMax = 92;
const fadedAlpha = 0.7;

/** One run: its history, and at the right its boards as they are at the shown moment. */
function Run({ reading, page, branch }: PictureProps & { readonly branch: Branch }) {
  const [element, { width, height }] = useSize<HTMLDivElement>();
  const { step, player, isOutcomeHidden } = reading;
  const { film } = branch;
  const [hasStrip, hasClients] = [step.show.includes("strip"), step.show.includes("clients")];
  const bench = useMemo(() => withoutBrokers(film.bench), [film]);
  const top = hasStrip ? axisHeight : 4;
  const layout = useMemo(() => centred(bench, top, height - 4, hasClients), [bench, top, height, hasClients]);
  const { rows } = layout;
  const slits = useMemo(() => {
    const boards = rows.flatMap(({ kind, name }) => (kind === "board" ? [name] : []));
    return slitsOf(film.bench, boards, film.summary.outages);
  }, [film, rows]);
  const theme = useMemo(() => readTheme(document.documentElement), [page.ui.theme.value]);
  const isNarrow = hasStrip && width < boardsWidths.wide + stripWidthMin;
  const boardsWidth = isNarrow ? boardsWidths.narrow : Math.min(boardsWidths.wide, width - 40);
  const focus = isOutcomeHidden ? [] : step.focus;
  const explanation = step.explanation?.film === film && reading.phase.value !== "predict" ? step.explanation : null;
  const view: StripView = {
    ...{ film, rows, slits, theme, nowUs: player.nowUs.value, spanUs: player.spanUs.value },
    ...{ width: Math.max(1, width - boardsWidth), height, fontSize: isNarrow ? 14 : 18 },
    isExplained: explanation !== null,
    only: { messages: step.messages, hasReplies: !step.hidesReplies, hasTerms: step.show.includes("terms") },
  };
  const draw = (canvas: CanvasRenderingContext2D): void => {
    drawStrip(canvas, view);
    canvas.globalAlpha = fadedAlpha;
    canvas.fillStyle = theme.paper;
    for (const { kind, name, y } of focus.length === 0 ? [] : rows) {
      if (kind === "board" && !focus.includes(name)) canvas.fillRect(0, y - 3, view.width, 6);
    }
    canvas.globalAlpha = 1;
    if (explanation !== null) drawExplanation(canvas, view, explanation);
  };
  return (
    <div class={`step-run ${isNarrow ? "narrow" : ""}`} ref={element}>
      {hasStrip && <Canvas width={view.width} height={height} draw={draw} />}
      {height > 0 && (
        <Boards {...{ reading, film, bench, layout, focus, isNarrow }} width={boardsWidth} height={height} />
      )}
    </div>
  );
}

/** Brokers only pass messages on, and stories do not speak of them. */
function withoutBrokers(bench: Bench): Bench {
  const isBroker = (node: string): boolean => bench.brokers.some((each) => each.name === node && each.node === node);
  const cables = bench.cables.filter(({ ends }) => !ends.some(({ node }) => isBroker(node)));
  return { ...bench, brokers: [], cables };
}

/** Places the rows in the middle between `top` and `bottom`. */
function centred(bench: Bench, top: number, bottom: number, hasClients: boolean): Layout {
  // `layOut` always ends with the row of the clients, which is this many rows high.
  const clients = 0.9;
  const shown = bench.boards.length + (hasClients ? clients : 0);
  const unit = Math.max(1, Math.min(rowHeightMax, (bottom - top) / shown));
  const first = (top + bottom - unit * shown) / 2;
  const { rows, switches } = layOut(bench, first, first + unit * (bench.boards.length + clients));
  return { switches, rows: rows.filter(({ kind }) => hasClients || kind !== "clients") };
}
