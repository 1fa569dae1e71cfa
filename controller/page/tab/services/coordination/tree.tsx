/** The nodes of the tree, with the client that owns each ephemeral node and the clients that watch it. */

import { useMemo } from "preact/hooks";
import type { ShownNode } from "../../../../../sim/services/coordination/events.ts";
import { count } from "../../../../base/words.ts";
import type { CoordinationState } from "../../../../experiment/services/coordination/state.ts";
import { treeRows } from "./tree-rows.ts";

type TreeProps = {
  readonly state: CoordinationState;
  readonly nodes: ReadonlyMap<string, ShownNode>;
  /** The last entry of the log that has changed these nodes. */
  readonly index: number;
  /** The board whose copy of the tree this is; `null`: the latest one. */
  readonly board: string | null;
};

/** A queue can be long. */
const rowsMax = 9;

export function Tree({ state, nodes, index, board }: TreeProps) {
  const rows = useMemo(() => treeRows(nodes), [nodes, index]);
  const rest = rows.length - rowsMax;
  return (
    <table>
      <thead>
        <tr>
          <th scope="col">{board === null ? "Tree" : `Tree on ${board}`}</th>
          <th scope="col">ends with</th>
          <th scope="col">watched by</th>
        </tr>
      </thead>
      <tbody>
        {rows.slice(0, rowsMax).map(({ path, name, depth, data, owner }) => {
          const watchers = watchersOf(path, state);
          // An item of a queue needs the width for its data.
          const isWide = owner === null && watchers.length === 0;
          return (
            <tr key={path} title={path}>
              <th scope="row" colSpan={isWide ? 3 : 1} style={{ paddingLeft: `${depth * 12}px` }}>
                {name}
                {data !== "" && data !== owner && <i>{` ${data}`}</i>}
              </th>
              {!isWide && (
                <>
                  <td>{owner}</td>
                  <td>{watchers.join(", ")}</td>
                </>
              )}
            </tr>
          );
        })}
      </tbody>
      <caption>
        {rest > 0 && `${count(rest, "more node")}. `}
        {`Last changed by entry ${index}.${board === null ? " Click a board to see its copy." : ""}`}
      </caption>
    </table>
  );
}

function watchersOf(path: string, { watches }: CoordinationState): readonly string[] {
  return [...watches.values()].filter((watch) => watch.path === path).map(({ client }) => client);
}
