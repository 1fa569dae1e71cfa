/** What replication costs in a run: the figures in which push and pull differ. */

import { grouped } from "../../../base/words.ts";
import { replicationOf } from "../../../experiment/replication.ts";
import type { Film } from "../../film/film.ts";
import { hasAllMessages } from "../../film/film-message.ts";
import type { Branch } from "../branch.ts";
import type { Both } from "./align.ts";
import type { Row } from "./difference.ts";

/** The rows of both runs up to `untilUs`; none if both replicate in the same way. */
export function costRows([one, other]: Both<Branch>, untilUs: number): readonly Row[] {
  const kindOf = ({ run }: Branch) => replicationOf(run.experiment, run.bench);
  if (kindOf(one) === kindOf(other)) return [];
  const [a, b] = [costsOf(one.film, untilUs), costsOf(other.film, untilUs)];
  return [
    ["Median answer", a.latency, b.latency],
    ["Messages", a.messages, b.messages],
  ];
}

/** The median time to an answer, and the messages between boards in each second. */
function costsOf(film: Film, untilUs: number): { readonly latency: string; readonly messages: string } {
  const latenciesUs = film.operations
    .between(0, untilUs)
    .flatMap(({ outcome, fromUs, toUs }) => (outcome === "ok" && toUs !== null ? [toUs - fromUs] : []))
    .sort((one, other) => one - other);
  const medianUs = latenciesUs[Math.floor(latenciesUs.length / 2)];
  const perSecond = (film.messages.countBefore(untilUs) * 1_000_000) / untilUs;
  return {
    latency: medianUs === undefined ? "none" : `${(medianUs / 1_000).toFixed(1)} ms`,
    messages: hasAllMessages(film) ? `${grouped(Math.round(perSecond))} a second` : "not recorded",
  };
}
