import { describe, expect, it } from "vitest";
import type { Json } from "../../../device/json.ts";
import type { BoardRecord, PlaceMoment } from "../../base/bench.ts";
import { flightEvents, mergeEvents } from "./flight-events.ts";

const zeroWallUs = 1_000_000;
const time = { zeroUs: 500, zeroWallUs, durationUs: 1_000, place: null };

function record(board: string, number: number, atUs: number, happening: Json, boot = 1): BoardRecord {
  return { board, record: { number, boot, wallUs: zeroWallUs + atUs, monotonicUs: 0, happening } };
}

const committed = (index: number): Json => ({ kind: "replica", event: { type: "committed", index } });
const stopped: Json = { kind: "replica", event: { type: "stopped", invariant: "the log has no gap", reason: "a gap" } };
const started: Json = { kind: "process", state: "started", version: "1" };

function summaryOf(records: readonly BoardRecord[]): readonly string[] {
  return flightEvents(records, time).map((event) => {
    const what = event.kind === "board" && event.event.type === "committed" ? event.event.index : event.kind;
    return `${event.atUs} ${"board" in event ? event.board : ""} ${what}`;
  });
}

describe("the flight recorders of all boards", () => {
  it("given records of several boards, then events are in order of time", () => {
    const records = [
      record("pi-2", 1, 30, committed(3)),
      record("pi-1", 1, 10, committed(1)),
      record("pi-1", 2, 40, started),
    ];
    expect(summaryOf(records)).toEqual(["10 pi-1 1", "30 pi-2 3", "40 pi-1 happening"]);
  });

  it("given a record received twice, then there is one event", () => {
    expect(summaryOf([record("pi-1", 7, 10, committed(1)), record("pi-1", 7, 10, committed(1))])).toHaveLength(1);
  });

  it("given a board with an erased disk, whose record numbers restart, then old and new records are distinguished", () => {
    const records = [record("pi-1", 1, 50, committed(2), 2), record("pi-1", 1, 10, committed(1), 1)];
    expect(summaryOf(records)).toEqual(["10 pi-1 1", "50 pi-1 2"]);
  });

  it("given a new disk with a lower boot number, then its events keep their times", () => {
    const records = [record("pi-1", 1, 0, committed(1), 900), record("pi-1", 1, 0, committed(2), 5)];
    const place: PlaceMoment = (_board, { boot }) => ({ atUs: boot === 5 ? 550 : 510, uncertaintyUs: 0 });
    expect(flightEvents(records, { ...time, place }).map(({ atUs }) => atUs)).toEqual([10, 50]);
  });

  it("given records from before the run, then only the latest of each kind is kept, at its start", () => {
    const records = [record("pi-1", 1, -7, committed(1)), record("pi-1", 2, -5, committed(2))];
    expect(summaryOf([...records, record("pi-2", 1, -9, committed(1))])).toEqual(["0 pi-1 2", "0 pi-2 1"]);
  });

  it("given a wall clock that was set back, then a board's events keep their order", () => {
    const records = [record("pi-1", 1, 50, committed(1)), record("pi-1", 2, 40, committed(2))];
    expect(summaryOf(records)).toEqual(["50 pi-1 1", "50 pi-1 2"]);
  });

  it("given records of unknown kinds, then they are skipped", () => {
    const strange = ["text", null, { kind: "dream" }, { kind: "replica" }, { kind: "replica", event: [] }];
    expect(summaryOf(strange.map((happening, at) => record("pi-1", at, 1, happening)))).toEqual([]);
  });

  it("given placed clocks, then each time has its uncertainty, and that of a link change includes its polling interval", () => {
    const pulled: Json = { kind: "carrier", interface: "eth0", up: false, withinUs: 50 };
    const records = [record("pi-1", 1, 7, pulled), record("pi-1", 2, 8, started, 2), record("pi-2", 1, 9, started)];
    const place = (board: string, { boot }: { readonly boot: number }) =>
      board === "pi-1" ? { atUs: boot === 1 ? 540 : 530, uncertaintyUs: boot === 1 ? 4 : 30 } : null;
    const events = flightEvents(records, { ...time, place });
    expect(events.map((event) => ("uncertaintyUs" in event ? [event.atUs, event.uncertaintyUs] : []))).toEqual([
      // A board without clock samples has not been seen in this run.
      [0, 0],
      [40, 54],
      // It cannot precede the board's earlier record.
      [40, 30],
    ]);
  });

  it.each([3_600_000_000, 300, -3_600_000_000])(
    "given an earlier boot whose wall clock was off by %d µs, then it is before the run, and moves no later event",
    (offUs) => {
      const records = [record("pi-1", 1, offUs, stopped, 1), record("pi-1", 2, offUs, committed(5), 2)];
      const place: PlaceMoment = (_, { boot }) => (boot === 2 ? { atUs: 540, uncertaintyUs: 4 } : null);
      expect(flightEvents(records, { ...time, place })).toMatchObject([{ atUs: 40, event: { index: 5 } }]);
    },
  );

  it.each([
    [25, 35],
    [-9_000_000, 10],
    [9_000_000, 90],
  ])(
    "given a boot without samples %d µs after one with a wrong clock, then it lies between its neighbours",
    (afterUs, atUs) => {
      const offUs = -3_600_000_000;
      const records = [
        record("pi-1", 1, offUs, started, 1),
        record("pi-1", 2, offUs + afterUs, stopped, 2),
        record("pi-1", 3, 0, started, 3),
      ];
      const place: PlaceMoment = (_, { boot }) =>
        boot === 2 ? null : { atUs: boot === 1 ? 510 : 590, uncertaintyUs: 4 };
      expect(flightEvents(records, { ...time, place }).map((event) => event.atUs)).toEqual([10, atUs, 90]);
    },
  );

  it("given boards with the controller's own clock, then the uncertainty is a millisecond", () => {
    expect(flightEvents([record("pi-1", 1, 3, committed(1))], time)).toMatchObject([{ uncertaintyUs: 1_000 }]);
  });

  it("given events of the controller and of a board at the same time, then the controller's come first", () => {
    const action = { kind: "kill", board: "pi-1" } as const;
    const merged = mergeEvents(
      [{ atUs: 10, kind: "done", action, refusal: null }],
      flightEvents([record("pi-1", 1, 10, committed(1)), record("pi-1", 2, 5, committed(0))].toReversed(), time),
    );
    expect(merged.map(({ kind }) => kind)).toEqual(["done", "board", "board"]);
  });
});
