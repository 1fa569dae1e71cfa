/** One run in a step's picture: its history or its logs, and at the right its boards as they are at the shown moment. */

import { useMemo } from "preact/hooks";
import type { Bench } from "../../../../hardware/model.ts";
import type { Part } from "../../stories/story.ts";
import type { Branch } from "../branch.ts";
import { drawExplanation } from "../cause/draw.ts";
import { titlesOf } from "../compare/titles.ts";
import { LogView } from "../log-view/view.tsx";
import { logAt } from "../logs.ts";
import type { Player } from "../player.ts";
import { type Size, useSize } from "../size.ts";
import { Canvas } from "../strip/canvas.tsx";
import { type Slit, slitsOf } from "../strip/disconnections.ts";
import type { StripView } from "../strip/drawing.ts";
import { drawStrip } from "../strip/strip.ts";
import { type Layout, layOut, type Row } from "../table/layout.ts";
import { readTheme } from "../theme.ts";
import { Lane, laneWidths } from "../travel/lane.tsx";
import { Boards } from "./boards.tsx";
import type { Reading } from "./reading.ts";

type RunProps = { readonly reading: Reading; readonly page: Player; readonly branch: Branch };

/** The widths of the boards with their cables. */
const boardsWidths = { wide: 440, besideLogs: 340, narrow: 196 } as const;
/** In less than this, the boards beside a strip are narrow, and logs name the boards themselves. */
const narrowBelow = 800;
/** Room above and below the rows: for the time axis, and for the indexes and the key of the logs. */
const margins = { strip: [40, 4], logs: [32, 48], boards: [24, 4] } as const;
const titleHeight = 16;
const rowHeightMax = 92;
/** Boards that have the picture to themselves are enlarged. */
const scaleMax = 1.6;
/** The room between a lane and the boards, for the circles on their edge. */
const circleRoom = 30;

export function Run(props: RunProps) {
  const [element, size] = useSize<HTMLDivElement>();
  const { reading, branch } = props;
  const { step, player, isOutcomeHidden } = reading;
  const { film } = branch;
  const has = (part: Part): boolean => step.show.includes(part);
  const left = has("logs") ? "logs" : has("strip") ? "strip" : "boards";
  const isNarrow = left !== "boards" && size.width < narrowBelow;
  const hasBoards = left !== "logs" || (has("boards") && !isNarrow);
  const [margin, below] = margins[left];
  const above = margin + (step.beside !== null && left === "strip" ? titleHeight : 0);
  const rowsHeight = above + film.bench.boards.length * rowHeightMax + below;
  const fitting = Math.min(scaleMax, size.height / rowsHeight, size.width / (boardsWidths.wide + laneWidths.wide + 80));
  const scale = left === "boards" ? Math.max(1, fitting) : 1;
  const height = size.height / scale;
  const hasLane = left === "boards" && (!has("service") || step.messages.length > 0);
  const lane = size.width < narrowBelow ? laneWidths.narrow : laneWidths.wide;
  const free = size.width - (hasLane ? lane + circleRoom : 64);
  const usualWidth = left === "logs" ? boardsWidths.besideLogs : Math.min(boardsWidths.wide, free);
  const width = isNarrow ? boardsWidths.narrow : usualWidth;
  const bench = useMemo(() => withoutBrokers(film.bench), [film]);
  const hasClients = has("clients");
  const layout = useMemo(
    () => centred(bench, above, height - below, hasClients),
    [bench, above, below, height, hasClients],
  );
  const focus = isOutcomeHidden ? [] : step.focus;
  const nowUs = player.nowUs.value;
  const boards = useMemo(() => layout.rows.filter(({ kind }) => kind === "board"), [layout]);
  const slits = useMemo(
    () =>
      slitsOf(
        film.bench,
        boards.map(({ name }) => name),
        film.summary.outages,
      ),
    [film, boards],
  );
  const traffic = {
    flights: reading.flightsIn(film),
    hasTerms: has("terms") || has("logs"),
    hasClient: has("client") && left !== "strip",
  };
  const clientY = (boards[0]?.y ?? 0) - (boards[0]?.height ?? 0) / 2 - 10;
  return (
    <div
      class={`step-run ${isNarrow ? "narrow" : ""}`}
      style={left === "logs" && hasBoards ? { maxHeight: `${rowsHeight}px` } : {}}
      ref={element}
    >
      {step.beside !== null && (
        <h2>{shortTitle(titlesOf([step.branch.run, step.beside.run])[film === step.branch.film ? 0 : 1])}</h2>
      )}
      {left === "strip" && (
        <Strip
          {...props}
          {...{ height, focus, isNarrow, slits }}
          rows={layout.rows}
          width={Math.max(1, size.width - width)}
        />
      )}
      {left === "logs" && (
        <LogView
          film={film}
          nowUs={nowUs}
          traffic={traffic}
          focus={{ boards: focus, indexes: isOutcomeHidden ? [] : step.indexes, without: step.without }}
          rows={hasBoards ? layout.rows : undefined}
          count={longestLog(reading)}
        />
      )}
      {(hasLane || left === "strip") && height > 0 && (
        <div
          style={{ zoom: scale, paddingRight: `${circleRoom}px`, marginLeft: hasLane ? 0 : `${-lane - circleRoom}px` }}
        >
          <Lane {...{ film, nowUs, traffic, slits, clientY }} rows={boards} width={lane} isOverStrip={!hasLane} />
        </div>
      )}
      {hasBoards && height > 0 && (
        <Boards {...{ reading, film, bench, layout, focus, isNarrow, width, height, scale }} />
      )}
    </div>
  );
}

/** Without what follows a colon, which would cover the indexes of the logs. */
function shortTitle(title: string): string {
  return title.replace(/:.*/, "");
}

/** More entries than this do not fit side by side on a phone. */
const entriesMax = 6;

/** The most entries that a log has in the story, so that its columns never move; `undefined` if they are too many. */
function longestLog({ steps }: Reading): number | undefined {
  const lengths = steps.flatMap(({ branch: { film }, atUs }) =>
    film.logs.map((_, at) => logAt(film, at, atUs, 0).last),
  );
  const longest = Math.max(1, ...lengths);
  return longest > entriesMax ? undefined : longest;
}

type StripProps = RunProps &
  Size & {
    readonly rows: readonly Row[];
    readonly slits: readonly Slit[];
    readonly focus: readonly string[];
    readonly isNarrow: boolean;
  };

const fadedAlpha = 0.7;

function Strip({ reading, page, branch: { film }, rows, slits, focus, isNarrow, width, height }: StripProps) {
  const { step, player } = reading;
  const theme = useMemo(() => readTheme(document.documentElement), [page.ui.theme.value]);
  const explanation = step.explanation?.film === film && reading.phase.value !== "predict" ? step.explanation : null;
  const view: StripView = {
    ...{ film, rows, slits, theme, width, height, nowUs: player.nowUs.value, spanUs: player.spanUs.value },
    fontSize: isNarrow ? 14 : 18,
    isExplained: explanation !== null,
    only: { messages: step.messages, hasReplies: !step.hidesReplies, hasTerms: step.show.includes("terms") },
  };
  const draw = (canvas: CanvasRenderingContext2D): void => {
    drawStrip(canvas, view);
    canvas.globalAlpha = fadedAlpha;
    canvas.fillStyle = theme.paper;
    for (const { kind, name, y } of focus.length === 0 ? [] : rows) {
      const hasLed = film.spansOf(name).some(({ state, fromUs }) => state === "leader" && fromUs <= view.nowUs);
      // A leader's bar has words on it, which must stay legible.
      if (kind === "board" && !focus.includes(name) && !hasLed) canvas.fillRect(0, y - 3, width, 6);
    }
    canvas.globalAlpha = 1;
    if (explanation !== null) drawExplanation(canvas, view, explanation);
  };
  return <Canvas width={width} height={height} draw={draw} />;
}

/** Brokers only pass messages on, and stories do not speak of them. */
export function withoutBrokers(bench: Bench): Bench {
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
