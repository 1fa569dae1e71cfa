/** One place of a board's log: its entry, an entry that was removed there, and the indexes that point at it. */

import type { LoggedEntry } from "../logs.ts";
import { inTerm } from "../theme.ts";
import type { BoardLog, ShownEntry } from "./state.ts";

type CellProps = {
  readonly index: number;
  readonly entry: ShownEntry | undefined;
  readonly log: BoardLog;
  readonly isMarked: boolean;
};

export const stateWords = {
  committed: "committed",
  uncommitted: "not committed yet",
  overwritten: "overwritten",
  compacted: "in a snapshot",
} as const;

export function Cell({ index, entry, log: { committed, overwritten, progress }, isMarked }: CellProps) {
  const removed = overwritten.find((each) => each.index === index);
  const by = <span class="unseen"> index at {progress?.leader}</span>;
  return (
    <td class={isMarked ? "marked" : ""}>
      {entry === undefined ? <span class="free" /> : <Entry entry={entry} state={entry.state} />}
      {removed !== undefined && <Entry entry={removed} state="overwritten" />}
      {index === committed && (
        <span class="commit-index">
          <span class="unseen">commit index</span>
        </span>
      )}
      <span class="pointers">
        {progress?.match === index && <span class="match">match{by}</span>}
        {progress?.next === index && <span class="next">next{by}</span>}
      </span>
    </td>
  );
}

function Entry({ entry, state }: { readonly entry: LoggedEntry; readonly state: keyof typeof stateWords }) {
  const { index, term, command } = entry;
  const words = state === "compacted" ? "snapshot" : (command ?? "unknown");
  return (
    <span
      {...inTerm(term, `log-entry ${state} ${words.length <= 6 ? "short" : ""}`)}
      title={`Entry ${index}${term === 0 ? "" : ` of term ${term}`}: ${command ?? words} (${stateWords[state]})`}
    >
      {term !== 0 && (
        <b>
          <span class="unseen">term </span>
          {term}
          <span class="unseen">: </span>
        </b>
      )}
      <span class="command">{words}</span>
      <span class="unseen">, {stateWords[state]}. </span>
    </span>
  );
}
