/** Two tests: their verdicts and what each has tried, above the steps of one of them. */

import { useState } from "preact/hooks";
import { capitalized } from "../../base/words.ts";
import type { Walkthrough } from "../../tester/report/walkthrough/model.ts";
import { WalkthroughView } from "./view.tsx";

export function PairView({ tests }: { readonly tests: readonly [Walkthrough, Walkthrough] }) {
  const [shown, setShown] = useState(tests.find(({ verdict }) => verdict === "invalid") ?? tests[0]);
  const labels = new Set(tests.flatMap(({ tested }) => tested.map(({ label }) => label)));
  const table = (
    <table class="pair">
      <tr>
        <th scope="row">Verdict</th>
        {tests.map((test, at) => (
          <th scope="col">
            <b class={test.verdict}>{`${"AB"[at]}: ${test.verdict}`}</b>{" "}
            <button type="button" class="quiet" aria-pressed={test === shown} onClick={() => setShown(test)}>
              steps of {"AB"[at]}
            </button>
          </th>
        ))}
      </tr>
      {[...labels].map((label) => (
        <tr>
          <th scope="row">{capitalized(label)}</th>
          {tests.map(({ tested }) => (
            <td>{tested.find((each) => each.label === label)?.text ?? "–"}</td>
          ))}
        </tr>
      ))}
    </table>
  );
  return (
    <WalkthroughView key={tests.indexOf(shown)} walkthrough={shown}>
      {table}
    </WalkthroughView>
  );
}
