/** The view of logs and state: a row for each board, a column for each index, and the board's values at the end. */

import { useState } from "preact/hooks";
import type { Film } from "../../film/film.ts";
import { boardAt } from "../bench/board-state.ts";
import { useSize } from "../size.ts";
import { inTerm } from "../theme.ts";
import { useDisconnections } from "../timeline/hooks.ts";
import type { Row } from "../timeline/layout.ts";
import type { LogFocus } from "../ui-state.ts";
import { Cell, stateWords } from "./cell.tsx";
import { chooseColumns, type IndexRun } from "./columns.ts";
import { type BoardLog, entriesAt, logsAt } from "./state.ts";

export type LogViewProps = {
  readonly film: Film;
  readonly nowUs: number;
  readonly focus: LogFocus;
  /** The places of its rows. Without them, the view is as high as it needs. */
  readonly rows?: readonly Row[] | undefined;
  readonly isLive?: boolean;
  /** For logs that stay short: shows exactly this many columns, as large as they fit. */
  readonly count?: number | undefined;
};

/** Below this width, a board's name and values are a line above its entries. */
const narrowBelow = 480;
const widths = {
  short: 72,
  long: 84,
  oneLine: 116,
  largest: 156,
  values: 150,
  shortValues: 92,
  name: 56,
  margins: 36,
  narrowMargins: 20,
};
/** The commands and values that fit the short widths. */
const shortLengthMax = 8;
/** Columns from this width on have larger text. */
const largeFrom = 120;
/** In lower rows, a command has one line. */
const oneLineBelow = 54;
const ownRowHeight = 72;
const valueHeight = 15;

export function LogView({ film, nowUs, focus, rows, isLive = false, count }: LogViewProps) {
  const [element, { width }] = useSize<HTMLElement>();
  /** The last column, if the user has left the end. */
  const [until, setUntil] = useState<number | null>(null);
  const { boards: marked = [], indexes = [], hidesProgress } = focus;
  const { boards: names, disconnections } = useDisconnections(film);
  const logs = logsAt(film, nowUs, 20).toSorted((one, other) => names.indexOf(one.board) - names.indexOf(other.board));

  const isNarrow = rows === undefined && width < narrowBelow;
  const rowHeight = rows === undefined ? ownRowHeight : (rows[0]?.height ?? 0);
  const allKeys = keysOf(logs);
  const keys = allKeys.slice(0, isNarrow ? 2 : Math.max(1, Math.floor((rowHeight - 12) / valueHeight)));
  const hasValues = film.values.some(({ length }) => length > 0);
  const areValuesShort = logs.every(({ values }) => keys.every((key) => `${key}${values.get(key) ?? ""}`.length <= 5));
  const valuesWidth = !hasValues ? 0 : areValuesShort ? widths.shortValues : Math.min(widths.values, width / 4);
  const beside = isNarrow ? widths.narrowMargins : widths.margins + valuesWidth + widths.name;
  const isLong = ({ command }: { readonly command: string | null }) =>
    command?.split(" ").some((word) => word.length > shortLengthMax) === true;
  const twoLines = logs.some(({ entries }) => entries.some(isLong)) && width > 560 ? widths.long : widths.short;
  const usualCell = rowHeight < oneLineBelow ? widths.oneLine : twoLines;
  const cell = count === undefined ? usualCell : Math.min(widths.largest, Math.max(0, width - beside) / count);
  const room = count ?? Math.max(2, (width - beside) / cell);
  const last = Math.max(...logs.map((log) => log.last));
  const page = Math.floor(room);
  const isAtEnd = until === null || until > last;
  const to = count ?? (isAtEnd ? null : until);
  const runs = to === null ? chooseColumns(logs, indexes, room) : [{ from: Math.max(1, to - page + 1), to }];
  const columns = runs.flatMap((run, at) => [...(at === 0 ? [] : [null]), ...indexesOf(run)]);
  const earlier = (runs.findLast(({ from }) => from > 1)?.from ?? 1) - 1;

  const sizes = { "--row": rowHeight, "--cell": cell, "--values": valuesWidth };
  const looks = [
    rows === undefined ? "" : "aligned",
    ...(isNarrow ? ["narrow"] : rowHeight < oneLineBelow ? ["low", "one-line"] : rowHeight < 72 ? ["low"] : []),
    ...(cell >= largeFrom && rowHeight >= ownRowHeight ? ["roomy"] : []),
    ...(hidesProgress ? ["without-progress"] : []),
  ];
  return (
    <section
      class={`log-view ${looks.join(" ")}`}
      style={Object.fromEntries(Object.entries(sizes).map(([name, size]) => [name, `${size}px`]))}
      aria-label="Logs and values"
      ref={element}
    >
      <p class="paging">
        <button type="button" disabled={earlier === 0} onClick={() => setUntil(Math.max(page, earlier))}>
          ‹ earlier
        </button>
        <button
          type="button"
          disabled={isAtEnd}
          onClick={() => setUntil(isAtEnd || until + page > last ? null : until + page)}
        >
          later ›
        </button>
        {!isAtEnd && (
          <button type="button" onClick={() => setUntil(null)}>
            end
          </button>
        )}
      </p>
      <table>
        <thead>
          <tr>
            <th scope="col" class="board-name">
              <span class="unseen">board</span>
            </th>
            {columns.map((index) => (
              <th scope="col" class={index === null ? "gap" : indexes.includes(index) ? "marked" : ""}>
                <span class="unseen">{index === null ? "more entries" : "entry "}</span>
                {index ?? "…"}
              </th>
            ))}
            {hasValues && (
              <th scope="col" class="values">
                values{keys.length < allKeys.length && <small>{` ${keys.length} of ${allKeys.length}`}</small>}
              </th>
            )}
          </tr>
        </thead>
        <tbody>
          {logs.map((log, at) => {
            const { board } = log;
            const now = boardAt(film, film.placeOf(board), nowUs);
            const entries = runs.flatMap(({ from, to }) => entriesAt(film, board, nowUs, from, to));
            const isParted = disconnections.some(
              ({ after, fromUs, toUs }) => after === at - 1 && fromUs <= nowUs && (toUs === null || toUs > nowUs),
            );
            const isFaded = marked.some((name) => names.includes(name)) && !marked.includes(board);
            return (
              <tr
                key={board}
                class={`${isParted ? "parted" : ""} ${isFaded ? "faded" : ""}`}
                style={rows && { top: `${(rows[at]?.y ?? 0) - rowHeight / 2}px` }}
              >
                <th scope="row" class="board-name">
                  {board}
                </th>
                {columns.map((index) =>
                  index === null ? (
                    <td class="gap" />
                  ) : (
                    <Cell
                      {...{ index, log }}
                      entry={entries.find((each) => each.index === index)}
                      isMarked={indexes.includes(index)}
                    />
                  ),
                )}
                {hasValues && (
                  <Values
                    log={log}
                    keys={keys}
                    isOff={now.state === "down"}
                    isPartial={isLive}
                    isLarge={areValuesShort && keys.length * 24 <= rowHeight}
                  />
                )}
              </tr>
            );
          })}
        </tbody>
      </table>
      <Key logs={logs} firstIndex={runs[0]?.from ?? 1} note={noteOn(film, logs, isLive)} />
    </section>
  );
}

function indexesOf({ from, to }: IndexRun): readonly number[] {
  return Array.from({ length: to - from + 1 }, (_, at) => from + at);
}

/** The keys of all boards. Short ones come first: people type those, and workloads use long ones. */
function keysOf(logs: readonly BoardLog[]): readonly string[] {
  const recent = logs.flatMap(({ values }) => [...values.keys()]);
  const isShort = (key: string): number => Number(key.length <= 4);
  return [...new Set(recent)].sort((one, other) => isShort(other) - isShort(one) || (one < other ? -1 : 1));
}

type ValuesProps = {
  readonly log: BoardLog;
  readonly keys: readonly string[];
  readonly isOff: boolean;
  /** Whether a missing value is unknown rather than absent. */
  readonly isPartial: boolean;
  readonly isLarge: boolean;
};

function Values({ log: { values }, keys, isOff, isPartial, isLarge }: ValuesProps) {
  const lines = keys.map((key) => {
    const value = values.get(key);
    if (value === undefined) return <i key={key}>{isPartial ? `${key} unknown` : `no ${key}`} </i>;
    return (
      <span key={key} title={`${key} = ${value}`}>
        {key} = <b>{value}</b>{" "}
      </span>
    );
  });
  const nothing = isOff ? "off" : isPartial ? "unknown" : "none yet";
  return <td class={isLarge ? "values large" : "values"}>{isOff || keys.length === 0 ? <i>{nothing}</i> : lines}</td>;
}

/** What the film cannot show. */
function noteOn({ summary, logs: rows }: Film, logs: readonly BoardLog[], isLive: boolean): string | null {
  if (isLive) return "As far as the boards' messages show it. Values are known from their first write that was seen.";
  if (summary.boardRoles?.length) return "This is Raft's log, which every board has, whatever its role in the service.";
  if (summary.messageTexts !== undefined) {
    const isReported = rows.some(({ length }) => length > 0);
    return isReported
      ? "As the nodes report it. Values follow from their committed entries."
      : "The nodes report no logs.";
  }
  const entries = logs.flatMap((log) => log.entries);
  const isUnknown = entries.length > 0 && entries.every(({ command }) => command === null);
  return isUnknown ? "This run recorded only how far each log was committed." : null;
}

type KeyProps = {
  readonly logs: readonly BoardLog[];
  readonly firstIndex: number;
  readonly note: string | null;
};

/** The key to the shapes. It names rare ones only while they occur. */
function Key({ logs, firstIndex, note }: KeyProps) {
  const sample = (state: keyof typeof stateWords) => (
    <li>
      <span {...inTerm(1, `log-entry ${state}`)} /> {stateWords[state]}
    </li>
  );
  return (
    <ul class="log-key" aria-label="Key to the logs">
      {sample("committed")}
      {sample("uncommitted")}
      {sample("overwritten")}
      {logs.some(({ snapshot }) => snapshot >= firstIndex) && sample("compacted")}
      <li>tab and colour: the term</li>
      <li>
        <span class="commit-index" /> committed up to here
      </li>
      {logs.some(({ progress }) => progress !== null) && (
        <li class="of-progress">
          <span class="match">match</span> the leader knows it is copied up to here
        </li>
      )}
      {logs.some(({ progress }) => progress?.next != null) && (
        <li class="of-progress">
          <span class="next">next</span> the leader sends this next
        </li>
      )}
      {note !== null && <li class="note">{note}</li>}
    </ul>
  );
}
