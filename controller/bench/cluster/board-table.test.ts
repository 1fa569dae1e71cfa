import { beforeEach, describe, expect, it } from "vitest";
import type { BrokerListener, StatusListener } from "../../../device/mqtt/client.ts";
import type { BoardStatus } from "../../../device/transport/envelope.ts";
import { BoardTable } from "./board-table.ts";

const answering = new Map<string, BoardStatus>();
let nowMs = 0;
let onStatus: StatusListener = () => undefined;
let onBroker: BrokerListener = () => undefined;
let table: BoardTable;

beforeEach(() => {
  nowMs = 0;
  answering.clear();
  table = new BoardTable({
    brokers: ["left", "right"].map((name) => ({ name, url: `mqtt://${name}` })),
    boards: ["pi-1", "pi-2"],
    nowMs: () => nowMs,
    client: {
      brokers: () => [{ url: "mqtt://left", isUp: true, failure: "" }],
      onBroker(listener) {
        onBroker = listener;
        return () => undefined;
      },
      onStatus(listener) {
        onStatus = listener;
        return () => undefined;
      },
      inquire({ board }) {
        const status = answering.get(board ?? "");
        return status === undefined ? Promise.reject(new Error("no answer")) : Promise.resolve({ ...status });
      },
    },
  });
});

function status(member: string, term: number, more: Partial<BoardStatus> = {}): BoardStatus {
  const indexes = { commitIndex: 1, appliedIndex: 1, lastIndex: 1 };
  const members = { voters: ["pi-1", "pi-2"], learners: [] };
  return {
    member,
    role: "follower",
    term,
    leader: "pi-1",
    ...members,
    ...indexes,
    version: "1",
    carrier: null,
    ...more,
  };
}

function report(from: string, seq: number, said: BoardStatus | null, at = "left", isRetained = false): void {
  const online = said !== null;
  onStatus({ from, boot: 1, connection: 1, seq, online, status: said }, { brokerUrl: `mqtt://${at}`, isRetained });
}

const presences = () => table.rows().map(({ board, presence }) => `${board} ${presence}`);

describe("the table of boards", () => {
  it("given boards that report, fall silent and disconnect, then their rows show it, with the age of the last message", () => {
    expect(presences()).toEqual(["pi-1 unknown", "pi-2 unknown"]);
    report("pi-1", 1, status("pi-1", 1));
    report("pi-2", 1, status("pi-2", 1), "left", true);
    expect(presences()).toEqual(["pi-1 online", "pi-2 online"]);
    nowMs = 2_000;
    expect(presences(), "a retained status is no sign of life").toEqual(["pi-1 online", "pi-2 silent"]);
    expect(table.rows()).toMatchObject([{ lastSeenMs: 2_000, brokers: ["left"] }, { lastSeenMs: null }]);
    report("pi-1", 0, null);
    expect(table.rows()[0]).toMatchObject({ presence: "offline", brokers: [], status: { term: 1 } });
  });

  it("given a broker that is lost, then nothing is known about its boards until it returns", () => {
    report("pi-1", 1, status("pi-1", 1));
    onBroker("mqtt://left", false);
    expect(presences()).toEqual(["pi-1 unknown", "pi-2 unknown"]);
    expect([table.isReached("left"), table.isConnected("pi-1", "left")]).toEqual([false, null]);
    onBroker("mqtt://left", true);
    expect(table.isConnected("pi-1", "left")).toBeNull();
    nowMs = 3_000;
    expect(table.isConnected("pi-1", "left"), "it had time to report").toBe(false);
  });

  it("given an older status over a slower broker, then the newer one stays", () => {
    onBroker("mqtt://right", true);
    report("pi-1", 5, status("pi-1", 3));
    report("pi-1", 4, status("pi-1", 2), "right");
    expect(table.rows()[0]).toMatchObject({ brokers: ["left", "right"], status: { term: 3 } });
  });

  it("given an election, then the previous leader is known until a board reports the next one", () => {
    report("pi-2", 1, status("pi-2", 1));
    report("pi-2", 2, status("pi-2", 2, { role: "candidate", leader: null }));
    expect(table.leader).toEqual({ board: "pi-1", term: 1 });
    report("pi-2", 3, status("pi-2", 2, { role: "leader", leader: "pi-2.1" }));
    expect(table.leader).toEqual({ board: "pi-2", term: 2 });
  });

  it("given boards that are asked, then only those that answer are returned, and the table is up to date", async () => {
    answering.set("pi-2", status("pi-2", 4, { voters: ["pi-1", "pi-2", "pi-3"] }));
    expect([...(await table.ask()).keys()]).toEqual(["pi-2"]);
    expect(table.rows().map(({ board, lastSeenMs }) => [board, lastSeenMs])).toEqual([
      ["pi-1", null],
      ["pi-2", 0],
      ["pi-3", null],
    ]);
  });
});

it("given statuses that a broker has retained from the boards' earlier directories, then their new reports replace them", () => {
  const origin = { brokerUrl: "mqtt://left", isRetained: true };
  for (const from of ["pi-1", "pi-2"]) {
    onStatus({ from, boot: 900, connection: 1, seq: 7, online: true, status: status(from, 57) }, origin);
  }
  for (const from of ["pi-1", "pi-2"]) report(from, 1, status(from, 2, { leader: "pi-2" }));
  expect(table.leader).toEqual({ board: "pi-2", term: 2 });
});
