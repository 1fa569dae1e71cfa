/** A message as the page moves it from its sender to its receiver. */

/** A board by its index in the bench, or a client by its name. */
export type Party = number | string;

export type Label = {
  /** The kind of message, short enough for a phone. */
  readonly name: string;
  /** What it carries; may be empty. */
  readonly detail: string;
  /** Whether the detail is about indexes of the log. */
  readonly hasIndex?: true;
  /** Whether it is a heartbeat or the reply to one. */
  readonly isHeartbeat?: boolean;
  /** Whether it is a pre-vote or the reply to one. */
  readonly isPreVote?: boolean;
};

export type Flight = Label & {
  readonly from: Party;
  readonly to: Party;
  /** It is shown between these moments. One that arrives does so at `endUs`, when its effect appears. */
  readonly startUs: number;
  readonly endUs: number;
  /** 0 for a client's request and its answer. */
  readonly term: number;
  readonly isReply: boolean;
  /** Set if it is drawn for longer than it travels, so that time need not slow down for it. */
  readonly isStretched?: true;
  /** `delayed` arrives too. `lost` ends at a cut or on the way, `dropped` by an act, and `unreceived` at a board that is off. */
  readonly fate: "arrived" | "delayed" | "lost" | "dropped" | "unreceived";
};

/** A typical time from board to board, for the parts of a journey that the film does not time. */
export const usualFlightUs = 400;

/** A delayed message waits on its receiver's own cable. */
const waitsAtShare = 0.875;

export function isUnderWay({ startUs, endUs }: Flight, nowUs: number): boolean {
  return startUs < nowUs && nowUs < endUs;
}

export function arrives({ fate }: Flight): boolean {
  return fate === "arrived" || fate === "delayed";
}

/** The periods in which it needs the viewer's attention. A delayed message waits between two of them. */
export function legsOf({ startUs, endUs, fate }: Flight): readonly (readonly [fromUs: number, toUs: number])[] {
  if (fate !== "delayed") return [[startUs, endUs]];
  return [
    [startUs, startUs + usualFlightUs],
    [endUs - usualFlightUs, endUs],
  ];
}

/** How much of its way it has covered, from 0 to 1. One that does not arrive rests at its end for half of its time. */
export function progressOf(flight: Flight, nowUs: number): number {
  const [first = 0, second] = legsOf(flight).map(([fromUs, toUs]) =>
    Math.max(0, Math.min(1, (nowUs - fromUs) / (toUs - fromUs))),
  );
  if (second !== undefined) return waitsAtShare * first + (1 - waitsAtShare) * second;
  return arrives(flight) ? first : Math.min(1, 2 * first);
}

/** What a still picture shows of a period: for each receiver, the last message of the latest term, if possible no heartbeat. */
export function summarize(flights: readonly Flight[]): readonly Flight[] {
  const rank = ({ isHeartbeat, fate }: Flight): number => Number(!isHeartbeat) + Number(fate === "dropped");
  const latest = Math.max(...flights.map(({ term }) => term));
  const ranked = flights
    .filter(({ term, isHeartbeat, isReply }) => (term === 0 || term === latest) && !(isHeartbeat && isReply))
    .sort((one, other) => rank(one) - rank(other) || one.endUs - other.endUs);
  return [...new Map(ranked.map((flight) => [flight.to, flight])).values()];
}
