/** The service that supplies the cluster view of a playing run in place of Raft. */

import { signal } from "@preact/signals-core";
import { count } from "../../../base/words.ts";
import type { Film } from "../../film/film.ts";
import { messageOf } from "../bench/film-view.ts";
import type { Branch } from "../branch.ts";
import { type Flight, isUnderWay, progressOf } from "../travel/flight.ts";
import { servicePanels } from "./panels.ts";
import type { ServicePanel } from "./service-panel.ts";
import { serviceWiring, sourceOf } from "./service-view.ts";

export const raftTitle = "Raft";

/** The title of what the user wants to see on the panels; `null` before any choice. */
export const chosenTitle = signal<string | null>(null);

/** The services that have something to show. */
export function servicesIn({ serviceEvents }: Film): readonly ServicePanel[] {
  return servicePanels.filter(({ name, isShown }) => serviceEvents[name]?.some(isShown));
}

/** By default the last one, since it may be built on the others. Only Raft's panels show the user's own writes. */
export function shownService(film: Film): ServicePanel | undefined {
  const wanted = chosenTitle.value ?? (film.operations.clients.includes("you") ? raftTitle : null);
  const offered = wanted === raftTitle ? [] : servicesIn(film);
  return offered.find(({ title }) => title === wanted) ?? offered.at(-1);
}

/** `null` if the cluster view shows Raft. Each message is drawn for `stretchUs`. */
export function serviceAt(branch: Branch, nowUs: number, stretchUs: number) {
  try {
    const service = shownService(branch.film);
    if (service === undefined) return null;
    const flights = stretched(service.flights(sourceOf(service, branch), nowUs - 3 * stretchUs, nowUs), stretchUs);
    const wiring = serviceWiring(service, branch, nowUs, true);
    const messages = flights
      .filter((each) => isUnderWay(each, nowUs))
      .map((each) => messageOf(branch.film.bench, each, progressOf(each, nowUs)));
    return {
      legend: `${service.legend}${wiring.hidden === 0 ? "" : ` Not shown: ${count(wiring.hidden, "client")}.`}`,
      wiring,
      messages,
    };
  } catch {
    // A stored run may have been edited. The panel reports the damage.
    return null;
  }
}

/** In each such period, one message travels from a sender to a receiver. Answers follow their requests. */
function stretched(flights: readonly Flight[], stretchUs: number): readonly Flight[] {
  const firsts = new Map<string, Flight>();
  for (const flight of flights.toReversed()) {
    const startUs = flight.startUs + (flight.isReply ? stretchUs : 0);
    const key = `${flight.from} ${flight.to} ${Math.floor(startUs / stretchUs)}`;
    firsts.set(key, { ...flight, startUs, endUs: startUs + stretchUs, isStretched: true });
  }
  return [...firsts.values()].reverse();
}
