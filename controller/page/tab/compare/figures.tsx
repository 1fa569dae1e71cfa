/** The verdicts of two runs and how soon each recovered, side by side. */

import type { Recovery } from "../../../analysis/recovery.ts";
import { capitalized } from "../../../words.ts";
import type { Film } from "../../film/film.ts";
import type { Both } from "./align.ts";
import { figuresOf } from "./difference.ts";

type FiguresProps = { readonly films: Both<Film>; readonly recoveries: Both<Recovery | null> };

const rows = [
  ["verdict", "Verdict"],
  ["leader", "New leader"],
  ["answers", "Answers again"],
] as const;

export function Figures({ films, recoveries }: FiguresProps) {
  const a = figuresOf(films[0], recoveries[0]);
  const b = figuresOf(films[1], recoveries[1]);
  const textOf = ({ summary }: Film, label: string) =>
    summary.figures?.find((each) => each.label === label)?.text ?? "";
  const labels = new Set(films.flatMap(({ summary }) => summary.figures ?? []).map(({ label }) => label));
  // These replace Raft's recovery, which says little about a service whose leader is another board.
  const ofServices = [...labels].map((label) => [capitalized(label), textOf(films[0], label), textOf(films[1], label)]);
  const ofRaft = rows.map(([figure, label]) => [label, a[figure], b[figure]]);
  const shown = labels.size === 0 ? ofRaft : [...ofRaft.slice(0, 1), ...ofServices];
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
