/** The operations of a writer and a reader as bars. The cluster view shows the moment at which the chosen one ends. */

import type { Bar } from "../../../cluster-view/bar-chart.ts";
import { ClusterView } from "../../../cluster-view/cluster-view.tsx";
import type { Machine } from "../../../cluster-view/model.ts";
import type { FilmOperation } from "../../../film/operation-list.ts";
import { Bars } from "../../bars/bars.tsx";
import { filmWiring } from "../../bench/film-view.ts";
import { raftPanel } from "../../bench/raft-panel.ts";
import type { RunProps } from "../../props.ts";

const clients = Object.entries({ writer: "write", reader: "read" });

export function Overlaps({ player, branch: { film }, startUs }: RunProps & { readonly startUs: number }) {
  const nowUs = player.nowUs.value;
  const all = film.operations.between(startUs, film.summary.endUs).map((each) => ({ ...each, toUs: each.toUs ?? 0 }));
  const bars = all.map((operation): Bar => {
    const { fromUs, toUs } = operation;
    const [label, from, to] = [wordsOf(operation), fromUs - startUs, toUs - startUs];
    const control = (
      <button
        type="button"
        aria-label={label}
        aria-pressed={toUs === nowUs}
        title={`From ${from} to ${to} µs`}
        onClick={() => player.seek(toUs)}
      />
    );
    return { label, from, to, mark: toUs === nowUs ? "chosen" : undefined, control };
  });
  const panels = clients.map(([name, verb]): Machine => {
    const last = all.findLast(({ op, fromUs }) => op === verb && fromUs <= nowUs);
    const texts =
      last === undefined ? ["a client", ""] : last.toUs > nowUs ? [`${verb}s x`, "waits"] : [wordsOf(last), "done"];
    return { name, kind: "client", lines: texts.map((text) => ({ text })) };
  });
  const wiring = filmWiring(film, nowUs, [raftPanel(film, "pi-1", nowUs, ["values"]), ...panels], false);
  return (
    <div class="overlaps">
      <ClusterView data={{ ...wiring, messages: [] }} />
      <Bars bars={bars} end={Math.max(...bars.map(({ to }) => to))} />
    </div>
  );
}

function wordsOf({ op, key, valueText, text }: FilmOperation): string {
  return (op === "write" ? `write ${key} = ${valueText}` : text).replaceAll('"', "");
}
