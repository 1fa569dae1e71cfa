/** The sections of a service's report, for a service without a panel. They cover the whole film, not the shown moment. */

import type { JSX } from "preact";
import { seconds } from "../../../base/words.ts";
import type { Block, Section } from "../../../experiment/services/findings.ts";
import type { FilmSummary } from "../../film/film.ts";

export function Sections({ sections }: { readonly sections: readonly Section[] }) {
  return <div class="sections">{sections.map(({ title, blocks }) => [<h2>{title}</h2>, blocks.map(drawBlock)])}</div>;
}

/** Folded at first, since they are of a later moment than the panel above. */
export function Figures({ summary: { figures = [], endUs } }: { readonly summary: FilmSummary }) {
  if (figures.length === 0) return null;
  const columns = [{ heading: "figure" }, { heading: "value" }];
  return (
    <details class="sections">
      <summary>{`The whole run, up to ${seconds(endUs)}`}</summary>
      {drawBlock({ kind: "table", columns, rows: figures.map(({ label, text }) => [label, text]) })}
    </details>
  );
}

function drawBlock(block: Block): JSX.Element {
  switch (block.kind) {
    case "text":
      return <p>{block.text}</p>;
    case "table":
      return (
        <table>
          <tr>
            {block.columns.map(({ heading }) => (
              <th>{heading}</th>
            ))}
          </tr>
          {block.rows.map((row) => (
            <tr>
              {row.map((cell) => (
                <td>{cell}</td>
              ))}
            </tr>
          ))}
        </table>
      );
    case "list":
      return (
        <ul>
          {block.items.map(({ code, text }) => (
            <li>
              {code}
              {text}
            </li>
          ))}
        </ul>
      );
    default:
      return block satisfies never;
  }
}
