/** The sections of a service's report, for a service without a panel. They cover the whole film, not the shown moment. */

import type { JSX } from "preact";
import type { Block, Figure, Section } from "../../../services/findings.ts";

export function Sections({ sections }: { readonly sections: readonly Section[] }) {
  return <div class="sections">{sections.map(({ title, blocks }) => [<h2>{title}</h2>, blocks.map(drawBlock)])}</div>;
}

export function Figures({ figures }: { readonly figures: readonly Figure[] }) {
  if (figures.length === 0) return null;
  const columns = [{ heading: "figure" }, { heading: "value" }];
  const table: Block = { kind: "table", columns, rows: figures.map(({ label, text }) => [label, text]) };
  return <Sections sections={[{ title: "The whole run", blocks: [table] }]} />;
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
