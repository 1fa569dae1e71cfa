/** Merges the flight recorders of all boards into the events of a run. */

import type { Happening } from "../../../device/board/telemetry/happening.ts";
import { isObject, isText, type Json } from "../../../device/json.ts";
import type { BoardStatus, FlightRecord } from "../../../device/transport/envelope.ts";
import type { BoardRecord, PlacedMoment, PlaceMoment } from "../../base/bench.ts";
import type { RunEvent } from "../run-result.ts";
import { type FlightEvent, startState } from "./start-state.ts";

/** The period of a run. */
export type RunTime = {
  /** The start on the controller's time line, and on its wall clock in microseconds since 1970. */
  readonly zeroUs: number;
  readonly zeroWallUs: number;
  /** How long the run took. */
  readonly durationUs: number;
  /** Converts board clocks to the controller's time line; `null` if boards share the controller's wall clock. */
  readonly place: PlaceMoment | null;
};

/**
 * Converts flight records to events. Records from before the run only give the boards' state at its start, at the time 0.
 *
 * @param statuses the boards' statuses shortly before the start
 */
export function flightEvents(
  records: readonly BoardRecord[],
  time: RunTime,
  statuses: ReadonlyMap<string, BoardStatus> = new Map(),
): readonly RunEvent[] {
  const events = [...byBoard(records)].flatMap(([board, each]) =>
    eventsOf(board, inOrderOfBoots(board, each, time), time),
  );
  const past = events.filter(({ atUs }) => atUs <= 0);
  const own = events.filter(({ atUs }) => atUs > 0).toSorted(byTime);
  return [
    ...startState(past, statuses),
    ...own.map((event) => ({ ...event, atUs: Math.min(event.atUs, time.durationUs) })),
  ];
}

/**
 * Merges board events into the controller's own. At equal times the controller's come first, as they may be the
 * cause.
 */
export function mergeEvents(noted: readonly RunEvent[], flight: readonly RunEvent[]): readonly RunEvent[] {
  return [...noted, ...flight].toSorted(byTime);
}

/** Sorting is stable, so events of the same time keep their order. */
function byTime(one: RunEvent, other: RunEvent): number {
  return one.atUs - other.atUs;
}

/** The records of each board in their original order, without duplicates. */
function byBoard(records: readonly BoardRecord[]): ReadonlyMap<string, readonly FlightRecord[]> {
  const boards = [...Map.groupBy(records, ({ board }) => board)].map(([board, own]) => {
    const unique = new Map(own.map(({ record }) => [`${record.boot} ${record.number}`, record]));
    return [
      board,
      [...unique.values()].sort((one, other) => one.boot - other.boot || one.number - other.number),
    ] as const;
  });
  return new Map(boards);
}

/** A new disk may have lower boot numbers than the old one. So clock samples order the boots, where they leave no doubt. */
function inOrderOfBoots(board: string, records: readonly FlightRecord[], { place }: RunTime): readonly FlightRecord[] {
  const boots = Array.from(Map.groupBy(records, ({ boot }) => boot).values(), (own) => {
    return { own, start: (own[0] && place?.(board, own[0])) ?? null };
  });
  const sampled = boots.flatMap(({ own, start }) => (start === null ? [] : { own, ...start }));
  sampled.sort((one, other) => {
    const laterUs = one.atUs - other.atUs;
    return Math.abs(laterUs) > one.uncertaintyUs + other.uncertaintyUs ? laterUs : 0;
  });
  return boots.flatMap((boot) => (boot.start === null ? boot : (sampled.shift() ?? boot)).own);
}

/** Events from before the run have negative times. */
function eventsOf(board: string, records: readonly FlightRecord[], time: RunTime): readonly FlightEvent[] {
  const moments = placeAll(board, records, time);
  let last = longAgo;
  return records.flatMap((record, at): readonly FlightEvent[] => {
    last = notBefore(last, moments[at] ?? last);
    const read = readHappening(record.happening);
    if (read === null) return [];
    if (read.kind === "replica") return [{ ...last, kind: "board", board, event: read.event }];
    const uncertaintyUs = last.uncertaintyUs + seenWithinUs(read);
    return [{ atUs: last.atUs, uncertaintyUs, kind: "happening", board, happening: read }];
  });
}

/** A board's wall clock shows whole milliseconds. */
const wallClockUs = 1_000;
const longAgo: PlacedMoment = { atUs: Number.NEGATIVE_INFINITY, uncertaintyUs: 0 };

/**
 * The time of each record in the run. The wall clock of a board without a battery may be off by days, and by another amount
 * after each boot, so only clock samples count. Boots before the first one with a sample are from before the run. A later boot
 * without a sample lies between its neighbours.
 */
function placeAll(board: string, records: readonly FlightRecord[], time: RunTime): readonly PlacedMoment[] {
  const { place, zeroUs, zeroWallUs, durationUs } = time;
  if (place === null) return records.map(({ wallUs }) => ({ atUs: wallUs - zeroWallUs, uncertaintyUs: wallClockUs }));
  const sampled = records.map((record) => {
    const placed = place(board, record);
    return placed === null ? null : { ...placed, atUs: placed.atUs - zeroUs };
  });
  const latestUs: number[] = [];
  for (let at = records.length - 1; at >= 0; at -= 1) {
    latestUs[at] = sampled[at]?.atUs ?? latestUs[at + 1] ?? Number.POSITIVE_INFINITY;
  }
  /** What the board's wall clock showed at the start, by its latest record with a sample. */
  let boardZeroUs: number | null = null;
  return records.map(({ wallUs }, at) => {
    const placed = sampled[at] ?? null;
    if (placed !== null) boardZeroUs = wallUs - placed.atUs;
    if (placed !== null || boardZeroUs === null) return placed ?? longAgo;
    return { atUs: Math.min(wallUs - boardZeroUs, latestUs[at] ?? durationUs), uncertaintyUs: durationUs };
  });
}

/** Keeps a board's records in order, even if its clock went backwards. */
function notBefore(earlier: PlacedMoment, placed: PlacedMoment): PlacedMoment {
  if (placed.atUs >= earlier.atUs) return placed;
  return { atUs: earlier.atUs, uncertaintyUs: Math.max(earlier.uncertaintyUs, placed.uncertaintyUs) };
}

/** How long before its record a change may have happened. */
function seenWithinUs(happening: Happening): number {
  return happening.kind === "carrier" ? (happening.withinUs ?? 0) : 0;
}

const otherKinds: ReadonlySet<unknown> = new Set<Happening["kind"]>([
  "process",
  "connection",
  "carrier",
  "underVoltage",
]);

/** Parses a happening; `null` for kinds that this version does not know. */
export function readHappening(happening: Json): Happening | null {
  if (!isObject(happening)) return null;
  const { kind, event } = happening;
  const isKnown = kind === "replica" ? isObject(event) && isText(event["type"]) : otherKinds.has(kind);
  return isKnown ? (happening as Happening) : null;
}
