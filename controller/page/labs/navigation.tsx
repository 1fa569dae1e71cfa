/** Links back to the list of labs and to the bench. */

import type { TabLab } from "./tab-lab.ts";

export function Navigation({ lab }: { readonly lab: TabLab | null }) {
  return (
    <nav aria-label="What is shown">
      <a href="index.html#start">
        <strong>Adrift</strong>
      </a>
      {lab === null ? (
        <span aria-current="page">labs</span>
      ) : (
        <>
          <a href="#all">labs</a>
          <span aria-current="page">
            {lab.number} {lab.title} (about {lab.minutes < 120 ? `${lab.minutes} minutes` : `${lab.minutes / 60} hours`}
            )
          </span>
        </>
      )}
    </nav>
  );
}
