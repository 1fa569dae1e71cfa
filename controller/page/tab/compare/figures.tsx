/** The figures of two runs, side by side. */

import type { Row } from "./difference.ts";

export function Figures({ rows }: { readonly rows: readonly Row[] }) {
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
          {rows.map(([label, one, other]) => (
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
