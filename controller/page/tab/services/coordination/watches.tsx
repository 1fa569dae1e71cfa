/** The latest watches that fired, and when their clients learned of it. */

import { seconds } from "../../../../base/words.ts";
import type { CoordinationState } from "../../../../experiment/services/coordination/state.ts";
import { shortName } from "./tree-rows.ts";

const rowsMax = 4;

export function Watches({ state, nowUs }: { readonly state: CoordinationState; readonly nowUs: number }) {
  const open = [...state.watches.values()].filter(({ firedUs }) => firedUs !== null);
  const fired = [...state.fired.slice(-rowsMax), ...open.map((watch) => ({ ...watch, noticedUs: null }))];
  if (fired.length === 0) return null;
  return (
    <table>
      <thead>
        <tr>
          <th scope="col">Watch</th>
          <th scope="col">fired at</th>
          <th scope="col">reached</th>
        </tr>
      </thead>
      <tbody>
        {fired
          .slice(-rowsMax)
          .toReversed()
          .map(({ client, path, firedUs, noticedUs }) => (
            <tr key={`${client} ${path}`} title={path}>
              <th scope="row">{shortName(path)}</th>
              <td>{seconds(firedUs ?? noticedUs ?? 0)}</td>
              <td>
                {noticedUs === null ? (
                  <b>{`${client} not yet, ${seconds(nowUs - (firedUs ?? nowUs))}`}</b>
                ) : (
                  `${client}${firedUs === null ? "" : ` after ${seconds(noticedUs - firedUs)}`}`
                )}
              </td>
            </tr>
          ))}
      </tbody>
    </table>
  );
}
