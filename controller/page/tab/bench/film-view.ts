/** Puts a moment of a film in the cluster view: its panels, the bench's switches and cables, and the messages that travel. */

import type { Bench } from "../../../../hardware/model.ts";
import { effectOf } from "../../../experiment/acts.ts";
import type { Cable, Machine, Message } from "../../cluster-view/model.ts";
import { connections, type Wiring, wire } from "../../cluster-view/wiring.ts";
import { type Film, outagesAt } from "../../film/film.ts";
import type { Branch } from "../branch.ts";
import { isMesh, withheldSidesAt } from "../sandbox/split.ts";
import { arrives, type Flight, type Party } from "../travel/flight.ts";

/**
 * Connects the panels of boards and clients as the bench does.
 *
 * @param hasBrokers Brokers only pass messages on, so a picture may leave out their machines until one of them fails.
 */
export function filmWiring(film: Film, nowUs: number, panels: readonly Machine[], hasBrokers: boolean): Wiring {
  const { bench } = film;
  const sides = withheldSidesAt(film, nowUs);
  if (isMesh(film)) return wire(panels, sides);
  const outages = outagesAt(film, nowUs);
  const isOut = (kind: string, name: string): boolean =>
    outages.some((each) => each.kind === kind && each.name === name);
  const device = (kind: Machine["kind"], name: string): Machine => ({
    kind,
    name,
    look: isOut("node", name) ? "off" : "plain",
  });
  const cables = bench.cables.map(({ name, ends: [one, other] }): Cable => {
    const ends = [one.node, other.node] as const;
    const cut = outages.find((each) => each.kind === "cable" && each.name === name);
    if (cut === undefined) return { name, ends, look: "whole" };
    return cut.loses === "both" ? { name, ends, look: "cut" } : { name, ends, look: "opening", words: "one way" };
  });
  const hasFailed = (name: string): boolean =>
    isOut("node", name) || cables.some(({ ends, look }) => look === "cut" && ends.includes(name));
  const brokers = bench.brokers.filter(({ name, node }) => name === node && (hasBrokers || hasFailed(name)));
  const machines = [...panels, ...brokers.map(({ name }) => device("device", name))];
  if (sides.length > 0) return withOwnCables(wire(machines, sides), cables);
  const clients = panels.filter(({ kind }) => kind === "client");
  return {
    machines: [...machines, ...bench.switches.map(({ name }) => device("switch", name))],
    cables: [...clients.flatMap(({ name }) => connections(name, bench.controller.switches)), ...cables],
  };
}

/** The user's own line to the board that their latest request names. No cut affects it. */
export function directLine({ run }: Branch, nowUs: number): readonly Cable[] {
  const effects = run.acts.filter(({ atUs }) => atUs <= nowUs).map((act) => effectOf(act, run.bench));
  const board = effects.findLast((effect) => effect.kind === "call")?.board;
  return connections("you", board ? [board] : []);
}

/** Brokers that withhold messages have the effect of a switch for each side, so they are drawn that way. */
function withOwnCables(wiring: Wiring, own: readonly Cable[]): Wiring {
  const cables = wiring.cables.map((cable): Cable => {
    const real = own.find(({ ends }) => ends.includes(cable.name));
    return real === undefined ? cable : { ...cable, name: real.name, look: real.look === "cut" ? "cut" : cable.look };
  });
  return { ...wiring, cables };
}

/** A flight that has covered a share of its way. */
export function messageOf({ boards, brokers }: Bench, flight: Flight, progress: number): Message {
  const { name, detail, term, isReply, fate, isHeartbeat, isPreVote, isStretched = false } = flight;
  const nameOf = (party: Party): string => (typeof party === "number" ? (boards[party]?.name ?? "") : party);
  const [from, to] = [nameOf(flight.from), nameOf(flight.to)];
  const inbox = boards.find((board) => board.name === to)?.inbox;
  const isSilent = isHeartbeat && isReply;
  return {
    ...{ from, to, progress, isReply, isRoutine: isStretched },
    via: brokers.find((broker) => broker.name === inbox)?.node ?? to,
    label: isSilent ? "" : name,
    detail: isSilent ? "" : fate === "delayed" && progress < 1 ? "delayed" : detail,
    // A pre-vote names a term that no board has yet.
    tone: isPreVote ? 0 : term,
    ...(!arrives(flight) && { loss: fate === "dropped" ? fate : "lost" }),
  };
}
