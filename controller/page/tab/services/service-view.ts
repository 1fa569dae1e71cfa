/** How a service shows itself in the cluster view: as plain data, and only as far as the run has recorded it. */

import { boardOfClient } from "../../../../sim/services/client.ts";
import type { AnyEvent } from "../../../experiment/services/findings.ts";
import type { Line, Machine } from "../../cluster-view/model.ts";
import { connections } from "../../cluster-view/wiring.ts";
import type { Film } from "../../film/film.ts";
import { boardAt, spanAt } from "../bench/board-state.ts";
import { filmWiring } from "../bench/film-view.ts";
import { roleName } from "../bench/raft-panel.ts";
import type { Branch } from "../branch.ts";
import type { Flight } from "../travel/flight.ts";

/** `events`: all that the film has of the service, in chronological order. */
export type Source<Event = AnyEvent> = Branch & { readonly events: readonly Event[] };

export type ServiceView<Event extends AnyEvent = AnyEvent> = {
  /** That of the controller's service. */
  readonly name: string;
  /** A sentence that explains the panels. */
  readonly legend: string;
  /** Whether an event gives the panels something to show. */
  isShown(event: Event): boolean;
  /** The panels of all boards and clients. A story begins without `hasDetail`. */
  panels(source: Source<Event>, nowUs: number, hasDetail: boolean): readonly Machine[];
  /** The requests, copies and answers of a period. Others may be among them. */
  flights(source: Source<Event>, fromUs: number, toUs: number): readonly Flight[];
};

/** More would cover the cables. */
const clientsMax = 4;

export function sourceOf({ name }: ServiceView, branch: Branch): Source {
  return { ...branch, events: branch.film.serviceEvents[name] ?? [] };
}

/** A client that runs on a board is connected only to that board. Of too many clients, those with little to show are hidden. */
export function serviceWiring(service: ServiceView, branch: Branch, nowUs: number, hasDetail: boolean) {
  const all = service.panels(sourceOf(service, branch), nowUs, hasDetail);
  const isNotable = ({ name, look, lines = [] }: Machine): boolean =>
    look === "strong" ||
    lines.some((line) => line.look === "wrong") ||
    spanAt(branch.film.spansOf(homeOf(branch, name)), nowUs).isCutOff;
  const hidden = all
    .filter(({ kind }) => kind === "client")
    .sort((one, other) => Number(isNotable(other)) - Number(isNotable(one)))
    .slice(clientsMax);
  const panels = all.filter((panel) => !hidden.includes(panel));
  const { machines, cables } = filmWiring(branch.film, nowUs, panels, false);
  const homes = new Map(panels.map(({ name, kind }) => [name, kind === "client" ? homeOf(branch, name) : null]));
  return {
    hidden: hidden.length,
    machines: machines.map((each) => {
      const host = homes.get(each.name);
      return host ? { ...each, host, title: `${each.name} on ${host}` } : each;
    }),
    cables: [
      ...[...homes].flatMap(([name, home]) => (home === null ? [] : connections(name, [home]))),
      ...cables.filter(({ ends }) => !homes.get(ends[0])),
    ],
  };
}

/** The board on which a client of the workload runs; `null` if there is none, or if the run leaves that open. */
export function homeOf({ run: { bench, experiment, recordedOn } }: Branch, client: string): string | null {
  const { besideBoards } = experiment.workload;
  const isBeside = recordedOn === "qemu" || recordedOn === "rack" ? besideBoards === true : besideBoards;
  return isBeside && isOfWorkload(client) ? boardOfClient(bench, Number(client.slice(1)) - 1) : null;
}

export function isOfWorkload(client: string): boolean {
  return /^c\d+$/.test(client);
}

/** A board's panel. It shows the role, unless the board does not run. */
export function boardPanel(film: Film, name: string, nowUs: number, role: Line, ...lines: readonly Line[]): Machine {
  const { state, words } = boardAt(film, film.placeOf(name), nowUs);
  const first: Line = ["down", "paused", "unobserved"].includes(state) ? { text: words, look: "wrong" } : role;
  const look = state === "down" ? "off" : first.look === "strong" ? "strong" : "plain";
  return { name, kind: "board", tone: 1, look, role: { ...first, text: roleName(first.text) }, lines };
}
