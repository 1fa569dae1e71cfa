/** The verdicts of two runs and how soon each recovered, side by side. */

import { useMemo } from "preact/hooks";
import { capitalized } from "../../../base/words.ts";
import type { Recovery } from "../../../experiment/analysis/recovery.ts";
import { replicationOf } from "../../../experiment/replication.ts";
import type { Film } from "../../film/film.ts";
import type { Branch } from "../branch.ts";
import type { Both } from "./align.ts";
import { costsOf } from "./costs.ts";
import { figuresOf } from "./difference.ts";

type FiguresProps = { readonly runs: Both<Branch>; readonly recoveries: Both<Recovery | null> };

const rows = [
  ["verdict", "Verdict"],
  ["leader", "New leader"],
  ["answers", "Answers again"],
] as const;

export function Figures({ runs, recoveries }: FiguresProps) {
  const films = [runs[0].film, runs[1].film] as const;
  const ofCosts = useCosts(runs);
  const a = figuresOf(films[0], recoveries[0]);
  const b = figuresOf(films[1], recoveries[1]);
  const textOf = ({ summary }: Film, label: string) =>
    summary.figures?.find((each) => each.label === label)?.text ?? "";
  const labels = new Set(films.flatMap(({ summary }) => summary.figures ?? []).map(({ label }) => label));
  // These replace Raft's recovery, which says little about a service whose leader is another board.
  const ofServices = [...labels].map((label) => [capitalized(label), textOf(films[0], label), textOf(films[1], label)]);
  const ofRaft = rows.map(([figure, label]) => [label, a[figure], b[figure]]);
  // The table has room for three rows beside the verdict.
  const ofBoards =
    ofCosts.length === 0 ? ofRaft : [...ofRaft.filter((_, at) => rows[at]?.[0] !== "leader"), ...ofCosts];
  const shown = labels.size === 0 ? ofBoards : [...ofRaft.slice(0, 1), ...ofServices];
  return (
    <section class="verdict">
      <table>
        <thead>
          <tr>
            <td />
            <th scope="col">A</th>
            <th scope="col">B</th>
          </tr>
        </thead>
        <tbody>
          {shown.map(([label, one, other]) => (
            <tr key={label} class={one === other ? "" : "differs"}>
              <th scope="row">{label}</th>
              <td>{one}</td>
              <td>{other}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

/** Rows for the costs of push and pull, over the period that both runs have; none if both replicate in the same way. */
function useCosts([one, other]: Both<Branch>): readonly (readonly string[])[] {
  const untilUs = Math.min(one.run.experiment.durationUs, one.film.summary.endUs, other.film.summary.endUs);
  return useMemo(() => {
    if (replicationOf(one.run.experiment, one.run.bench) === replicationOf(other.run.experiment, other.run.bench))
      return [];
    const [a, b] = [costsOf(one.film, untilUs), costsOf(other.film, untilUs)];
    return [
      ["Median answer", a.latency, b.latency],
      ["Messages", a.messages, b.messages],
    ];
  }, [one, other, untilUs]);
}
