/** Merges the flight recorders of all boards into the events of a run. */

import type { Happening } from "../../device/board/telemetry/happening.ts";
import type { Json } from "../../device/json.ts";
import type { FlightRecord } from "../../device/transport/envelope.ts";
import type { BoardRecord, PlacedMoment, PlaceMoment } from "../bench.ts";
import type { RunEvent } from "../experiment/run-result.ts";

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

/** Converts flight records to events. Events from before the run get the time 0. */
export function flightEvents(records: readonly BoardRecord[], time: RunTime): readonly RunEvent[] {
  return [...byBoard(records)]
    .flatMap(([board, each]) => eventsOf(board, each, time))
    .toSorted(byTime)
    .map((event) => ({ ...event, atUs: Math.min(Math.max(0, event.atUs), time.durationUs) }));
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
  const boards = new Map<string, Map<string, FlightRecord>>();
  for (const { board, record } of records) {
    const those = boards.get(board) ?? new Map<string, FlightRecord>();
    boards.set(board, those);
    those.set(`${record.boot} ${record.number}`, record);
  }
  const inOrder = (those: ReadonlyMap<string, FlightRecord>): readonly FlightRecord[] =>
    [...those.values()].toSorted((one, other) => one.boot - other.boot || one.number - other.number);
  return new Map([...boards].map(([board, those]) => [board, inOrder(those)]));
}

/** Events from before the run have negative times. */
function eventsOf(board: string, records: readonly FlightRecord[], time: RunTime): readonly RunEvent[] {
  let last: PlacedMoment = { atUs: Number.NEGATIVE_INFINITY, uncertaintyUs: 0 };
  return records.flatMap((record): readonly RunEvent[] => {
    last = notBefore(last, placeIn(time, board, record));
    const read = readHappening(record.happening);
    if (read === null) return [];
    if (read.kind === "replica") return [{ ...last, kind: "board", board, event: read.event }];
    const uncertaintyUs = last.uncertaintyUs + seenWithinUs(read);
    return [{ atUs: last.atUs, uncertaintyUs, kind: "happening", board, happening: read }];
  });
}

/** A board's wall clock shows whole milliseconds. */
const wallClockUs = 1_000;

/** Without a clock sample, the time comes from the board's wall clock, and may be off by the length of the run. */
function placeIn(time: RunTime, board: string, record: FlightRecord): PlacedMoment {
  const placed = time.place?.(board, record) ?? null;
  if (placed !== null) return { ...placed, atUs: placed.atUs - time.zeroUs };
  return {
    atUs: record.wallUs - time.zeroWallUs,
    uncertaintyUs: time.place === null ? wallClockUs : time.durationUs,
  };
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

const kinds: ReadonlySet<unknown> = new Set<Happening["kind"]>(["replica", "process", "connection", "carrier"]);

/** Parses a happening; `null` for kinds that this version does not know. */
export function readHappening(happening: Json): Happening | null {
  const fields = fieldsOf(happening);
  if (fields === null || !kinds.has(fields["kind"])) return null;
  if (fields["kind"] === "replica" && typeof fieldsOf(fields["event"])?.["type"] !== "string") return null;
  return happening as Happening;
}

function fieldsOf(json: Json | undefined): { readonly [Field in string]?: Json } | null {
  return typeof json === "object" && json !== null && !Array.isArray(json)
    ? (json as { readonly [Field in string]?: Json })
    : null;
}
