/** The run of a step in the cluster view. The panels show what the step is about. */

import { type Action, ClusterView } from "../../cluster-view/cluster-view.tsx";
import type { Part } from "../../stories/story.ts";
import { clientPanel } from "../bench/client-panel.ts";
import { filmWiring, messageOf } from "../bench/film-view.ts";
import { panelParts, raftPanel } from "../bench/raft-panel.ts";
import { serviceWiring } from "../services/service-view.ts";
import { arrives, progressOf } from "../travel/flight.ts";
import type { FilmReading } from "./film-reading.ts";

type StepClusterProps = { readonly reading: FilmReading; readonly show: readonly Part[] };

export function StepCluster({ reading, show }: StepClusterProps) {
  const { step, player, isOutcomeHidden } = reading;
  const { film } = step.branch;
  const nowUs = player.nowUs.value;
  const parts = panelParts.filter((part) => (part === "roles" ? !step.hidesRoles : show.includes(part)));
  const requests = film.operations.between(step.fromUs, step.atUs).length > 1 ? 2 : 1;
  // The step's own entry could give its prediction away.
  const [index] = (isOutcomeHidden ? reading.steps[reading.steps.indexOf(step) - 1] : step)?.indexes ?? [];
  const panels = [
    ...film.bench.boards.map(({ name }) => raftPanel(film, name, nowUs, parts, index)),
    ...(show.includes("client") ? [clientPanel(film, "you", nowUs, requests)] : []),
  ];
  const messages = reading.flights.map((flight) => {
    const detail = flight.hasIndex && !show.includes("log") && !show.includes("logs") ? "" : flight.detail;
    const progress = reading.phase.value !== "play" && !arrives(flight) ? 1 : progressOf(flight, nowUs);
    return messageOf(film.bench, { ...flight, detail, ...(step.service && { term: 1 }) }, progress);
  });
  // A new colour would puzzle a reader who sees no terms.
  const toned = <Each extends { readonly tone?: number }>(each: Each): Each =>
    show.includes("terms") || !each.tone ? each : { ...each, tone: 1 };
  const wiring = step.service
    ? serviceWiring(step.service, step.branch, nowUs, show.includes("detail"))
    : filmWiring(film, nowUs, panels.map(toned), false);
  const act = reading.phase.value === "act" ? step.act : null;
  const isOfCable = act?.name === "cut" || act?.name === "heal";
  const asked: Action = { isAsked: true, run: () => reading.play() };
  return (
    <ClusterView
      data={{ ...wiring, messages: messages.map(toned) }}
      marked={isOutcomeHidden ? [] : step.focus}
      cableAction={({ name }) => (isOfCable && act.target === name ? { ...asked, label: `cable ${name}` } : null)}
      panelAction={({ name }) => (!isOfCable && act?.target === name ? asked : null)}
    />
  );
}
