import type { Row } from "./layout.ts";

/** The names at the ends of the rows. */
export function RowNames({ rows }: { readonly rows: readonly Row[] }) {
  return (
    <ul class="names" aria-hidden="true">
      {rows.map(({ kind, name, y }) => (
        <li style={{ top: `${y}px` }}>{kind === "board" ? name : kind}</li>
      ))}
    </ul>
  );
}
