/** The picture of a step: only the parts that it asks for. */

import type { Part } from "../../stories/story.ts";
import { titlesOf } from "../compare/titles.ts";
import { LogView } from "../log-view/view.tsx";
import { logAt } from "../logs.ts";
import type { Player } from "../player.ts";
import { useSize } from "../size.ts";
import type { FilmReading } from "./film-reading.ts";
import { StepRows } from "./rows.tsx";
import { StepCluster } from "./step-cluster.tsx";

type PictureProps = { readonly reading: FilmReading; readonly page: Player };

/** In a narrower picture, the panels show the logs. */
const logsBesideFrom = 1_100;

export function Picture({ reading, page }: PictureProps) {
  const [element, { width }] = useSize<HTMLDivElement>();
  const { step, player, isOutcomeHidden } = reading;
  const { branch, beside } = step;
  const show = step.show.flatMap((part): Part[] =>
    part === "logs" && width < logsBesideFrom ? ["log", "values"] : [part],
  );
  const has = (part: Part): boolean => show.includes(part);
  const titles = beside === null ? [] : titlesOf([branch.run, beside.run]);
  const marks = isOutcomeHidden ? {} : { boards: step.focus, indexes: step.indexes };
  return (
    <div class={has("logs") ? "step-picture with-logs" : "step-picture"} ref={element}>
      {(beside === null ? [branch] : [branch, beside]).map(({ film }, at) => (
        <div key={at} class="step-run">
          {beside !== null && <h2>{titles[at]?.replace(/:.*/, "")}</h2>}
          {has("cluster") && at === 0 && <StepCluster {...{ reading, show }} />}
          {has("rows") && <StepRows {...{ reading, page, film }} />}
          {has("logs") && (
            <LogView
              film={film}
              nowUs={player.nowUs.value}
              focus={{ ...marks, hidesProgress: true }}
              count={longestLog(reading)}
            />
          )}
        </div>
      ))}
    </div>
  );
}

/** The most entries that a log has in the story, so that its columns never move. */
function longestLog({ steps }: FilmReading): number {
  return Math.max(
    1,
    ...steps.flatMap(({ branch: { film }, atUs }) => film.logs.map((_, at) => logAt(film, at, atUs, 0).last)),
  );
}
