/** Joins what the controller and the agents have recorded to the events of one run. */

import type { Message } from "../../../device/node/message.ts";
import { MalformedReport, ReportReader } from "../../../device/node/raft-reports.ts";
import type { Flight, MessageLog, NodeEvent } from "../../../sim/nodes/nodes.ts";
import { NodeFailure } from "../programs/failures.ts";

type Arrival = { readonly atUs: number; readonly lost: Flight["lost"] };

/** A period in which messages between boards may be lost. */
export type Outage = { readonly fromUs: number; readonly toUs: number };

/** A cut shows up to 1.5 s late, and a link needs up to 5 s after the heal. */
const outageMarginUs = { before: 2_000_000, after: 5_000_000 } as const;
/** A message that was sent this shortly before the end may still have been on its way. */
const lastMessagesUs = 1_000_000;

/** The records of one board come in order, but those of a board that is cut off come late. */
export class Recording {
  readonly #events: NodeEvent[] = [];
  readonly #flights = new Map<string, Flight>();
  readonly #arrivals = new Map<string, Arrival>();
  readonly #reports: ReportReader;
  readonly #onMessage: MessageLog | undefined;
  /** Since when each node has reported that it leads. A node is removed when it reports the opposite, or dies. */
  readonly #leadsSinceUs = new Map<string, number>();
  #taken = 0;

  constructor(nodes: readonly string[], onMessage?: MessageLog) {
    this.#reports = new ReportReader(nodes);
    this.#onMessage = onMessage;
  }

  /** Of the nodes that believe that they lead, the one that began last. */
  get leader(): string | null {
    const [latest] = [...this.#leadsSinceUs].sort(([, oneUs], [, otherUs]) => otherUs - oneUs);
    return latest?.[0] ?? null;
  }

  /** The events so far, in the order in which their records came. */
  get events(): readonly NodeEvent[] {
    return this.#events;
  }

  add(event: NodeEvent): void {
    if (event.kind === "starts") this.#reports.restart(event.node);
    if (event.kind === "leads") this.#leadsSinceUs.set(event.node, event.atUs);
    if (event.kind === "follows" || event.kind === "dies") this.#leadsSinceUs.delete(event.node);
    this.#events.push(event);
  }

  sent(id: string, by: string, message: Message, atUs: number): void {
    const flight: Flight = { kind: "message", atUs, message, by, arrivedUs: null, lost: null };
    this.#events.push(flight);
    this.#flights.set(id, flight);
    this.#onMessage?.("send", message, atUs);
    this.#join(id);
  }

  arrived(id: string, arrival: Arrival): void {
    this.#arrivals.set(id, arrival);
    this.#join(id);
  }

  /** @throws {NodeFailure} if the report is malformed */
  reported(node: string, message: Message, atUs: number): void {
    this.#onMessage?.("send", message, atUs);
    try {
      const report = this.#reports.read(node, message.body);
      if (report?.type === "raft_role" && report.role === "leader") this.#leadsSinceUs.set(node, atUs);
      if (report !== null) this.#events.push({ kind: "report", atUs, node, report });
    } catch (error) {
      throw error instanceof MalformedReport ? new NodeFailure(error.message) : error;
    }
  }

  /** The events since the last call, up to the first message that may still be on its way. Not for use after `finish`. */
  takeSettled(nowUs: number): readonly NodeEvent[] {
    const events = this.#events.slice(this.#taken);
    const isRecent = ({ atUs }: NodeEvent) => atUs > nowUs - lastMessagesUs;
    const end = events.findIndex((each) => each.kind === "message" && each.arrivedUs === null && isRecent(each));
    if (end >= 0) events.length = end;
    this.#taken += events.length;
    return events;
  }

  /** All events in the order of time. No board sees where a message is lost, so the outages must explain that. */
  finish(outages: readonly Outage[], endUs: number): readonly NodeEvent[] {
    for (const flight of this.#flights.values()) {
      const { atUs } = flight;
      const isCut = outages.some(
        ({ fromUs, toUs }) => atUs >= fromUs - outageMarginUs.before && atUs <= toUs + outageMarginUs.after,
      );
      if (isCut || atUs < endUs - lastMessagesUs) flight.lost = isCut ? "cut" : "noise";
    }
    return this.#events.sort((one, other) => one.atUs - other.atUs);
  }

  #join(id: string): void {
    const [flight, arrival] = [this.#flights.get(id), this.#arrivals.get(id)];
    if (flight === undefined || arrival === undefined) return;
    this.#flights.delete(id);
    this.#arrivals.delete(id);
    flight.lost = arrival.lost;
    if (arrival.lost !== null) return;
    flight.arrivedUs = arrival.atUs;
    this.#onMessage?.("recv", flight.message, arrival.atUs);
  }
}
