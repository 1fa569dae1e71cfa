/** The logs of a run's nodes in its report: on its time axis, and as text around the violation. */

import { seconds } from "../../base/words.ts";
import { excerpt } from "../../check/history/history.ts";
import { type Markup, markup } from "../../experiment/report/markup.ts";
import type { RecordedRun } from "../run/result.ts";
import { logPlot } from "./plots.ts";
import { faultLines } from "./reported-story.ts";

/** Of each node. */
const linesMax = { before: 12, after: 4 } as const;
const lineLengthMax = 400;

/** What went wrong first, and when. */
export type WrongMoment = { readonly atUs: number; readonly text: string };

/** Without a violation, the text is that of the run's end. `null` if no line with a time was recorded. */
export function logsHtml(result: RecordedRun, wrong: WrongMoment | null): Markup | null {
  const { nodes, faults, logLines = [] } = result;
  if (logLines.length === 0) return null;
  const aroundUs = wrong?.atUs ?? Number.POSITIVE_INFINITY;
  const shown = nodes.flatMap((node) => {
    const own = logLines.filter((each) => each.node === node);
    const at = own.findLastIndex(({ atUs }) => atUs <= aroundUs) + 1;
    return own.slice(Math.max(0, at - linesMax.before), at + linesMax.after);
  });
  const times = [...shown, ...(wrong === null ? [] : [wrong])].map(({ atUs }) => atUs);
  const [fromUs, toUs] = [Math.min(...times), Math.max(...times)];
  const rows = [
    ...shown.map(({ node, atUs, line }) => ({
      atUs,
      kind: "line",
      node,
      text: excerpt(line, lineLengthMax),
    })),
    ...faultLines(faults, toUs).flatMap((line) =>
      line.atUs >= fromUs && line.atUs <= toUs ? { ...line, node: "" } : [],
    ),
    ...(wrong === null ? [] : [{ ...wrong, kind: "wrong", node: "" }]),
  ].sort((one, other) => one.atUs - other.atUs);
  const cells = rows.map(({ atUs, kind, node, text }) => {
    return markup`<tr class="${kind}"><td>${seconds(atUs)}</td><td>${node}</td><td>${text}</td></tr>`;
  });
  return markup`${logPlot(result, wrong?.atUs ?? null)}
<section><h2>${wrong === null ? "The ends of the logs" : "The logs around the violation"}</h2>
<div class="logs"><table>${cells}</table></div>
<p>The whole logs are beside this report, such as ${nodes[0] ?? ""}.log.</p></section>`;
}
