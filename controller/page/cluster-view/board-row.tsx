/** The cluster as one low row of panels, without switch and cables. Its text never shrinks, and a cut is a tag on the panels. */

import { useSize } from "../tab/size.ts";
import { inTerm } from "../tab/theme.ts";
import type { ClusterViewProps } from "./cluster-view.tsx";
import { placeCells } from "./log-columns.ts";
import type { Cell, Line, Machine } from "./model.ts";
import { LogCell, Marks } from "./panel.tsx";

/** The text of a log in `board-row.css`, as a share of its size on a full panel. */
const logScale = 0.9;

type BoardRowProps = Pick<ClusterViewProps, "marked" | "panelAction"> & {
  readonly machines: readonly Machine[];
  /** Each board has room for this many lines and, if any has one, a log. The row then keeps its height while they come and go. */
  readonly room: { readonly lines: number; readonly hasLog: boolean };
};

/** The boards share the width, and the clients share a column after them. */
export function BoardRow({ machines, marked = [], panelAction, room }: BoardRowProps) {
  const boards = machines.filter(({ kind }) => kind === "board");
  const clients = machines.filter(({ kind }) => kind === "client");
  const logs = boards.map(({ log = [] }) => log);
  return (
    <div class="board-row" role="group" aria-label="Cluster view" style={{ "--lines": room.lines }}>
      {boards.map((board) => {
        const { name, tone = 0, look = "plain", badge, lines = [], log = [] } = board;
        const action = panelAction?.(board);
        const classes = `panel ${look} ${marked.includes(name) ? "marked" : ""}`;
        return (
          <div key={name} data-machine={name} {...inTerm(tone, classes)}>
            <Head {...board} />
            <div class="board-lines">{lines.map(lineOf)}</div>
            {room.hasLog && <Log log={log} logs={logs} />}
            {badge && <b class="panel-badge">{badge}</b>}
            {action && (
              <button
                type="button"
                class="panel-button"
                aria-label={action.label}
                title={action.label}
                onClick={action.run}
              />
            )}
          </div>
        );
      })}
      {clients.length > 0 && (
        <div class="board-clients">
          {clients.map(({ name, title = name, role, lines = [] }) => (
            <div key={name} data-machine={name}>
              <b>{title}</b> {[...(role ? [role] : []), ...lines].map(lineOf)}
            </div>
          ))}
        </div>
      )}
    </div>
  );
}

function Head({ name, title = name, role, dial, look }: Machine) {
  return (
    <p class="board-head">
      <b>{title}</b> {role && look !== "off" && <span class={role.look}>{role.text}</span>}{" "}
      {dial && (
        <b class={`board-term ${dial.look}`} title={`term ${dial.text}`}>
          {dial.text}
        </b>
      )}
    </p>
  );
}

function lineOf({ text, look, tally }: Line) {
  return (
    <p class={look}>
      {text} {tally && <Marks {...tally} />}
    </p>
  );
}

function Log({ log, logs }: { readonly log: readonly Cell[]; readonly logs: readonly (readonly Cell[])[] }) {
  const [element, { width }] = useSize<HTMLParagraphElement>();
  return (
    <p class="board-log" ref={element}>
      {placeCells(log, logs, width / logScale).map((cell) => (
        <LogCell {...cell} />
      ))}
    </p>
  );
}
