import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { startBroker } from "../../../device/broker/embedded-broker.ts";
import { Connection } from "../../../device/mqtt/connection.ts";
import { usePatientClock } from "../../../device/mqtt/patient-clock.fixture.ts";
import type { BoardStatus, FlightRecord } from "../../../device/transport/envelope.ts";
import { encodeEvent } from "../../../device/transport/event-codec.ts";
import { encodeReplies } from "../../../device/transport/replies.fixture.ts";
import { decodeRequests } from "../../../device/transport/request-codec.ts";
import { encodeStatus } from "../../../device/transport/status-codec.ts";
import { parseTopic, topicsOf } from "../../../device/transport/topics.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { ClusterObserver } from "./observer.ts";

usePatientClock();

const bench = parseBench("boards: 3", "bench.yaml");
const topics = topicsOf(bench.cluster);
const closing: (() => Promise<unknown>)[] = [];
let url = "";

async function startOwnBroker(): Promise<string> {
  const broker = await startBroker({
    name: "broker",
    host: "127.0.0.1",
    port: 0,
    webSocketPort: null,
    keys: null,
    cluster: bench.cluster,
    boards: bench.boards.map(({ name }) => name),
  });
  closing.push(() => broker.close());
  return `mqtt://127.0.0.1:${broker.port}`;
}

beforeAll(async () => {
  url = await startOwnBroker();
});
afterAll(async () => {
  for (const close of closing.reverse()) await close();
});

function status(board: string, more: Partial<BoardStatus> = {}): BoardStatus {
  return {
    member: board,
    role: "follower",
    term: 2,
    leader: "pi-1",
    commitIndex: 5,
    appliedIndex: 5,
    lastIndex: 5,
    voters: ["pi-1", "pi-2"],
    learners: [],
    version: "1",
    carrier: null,
    ...more,
  };
}

const record = (number: number): FlightRecord => ({
  number,
  boot: 1,
  wallUs: number,
  monotonicUs: number,
  happening: { kind: "connection", broker: "broker", up: true },
});

/** Starts a board that answers requests, with two flight records per answer. */
async function startBoard(name: string, records: readonly FlightRecord[], broker = url): Promise<Connection> {
  return await new Promise((resolve) => {
    const connection = new Connection({
      url: broker,
      name,
      keys: null,
      handlers: {
        up: () => resolve(connection),
        down: () => undefined,
        message(topic, payload) {
          const parsed = parseTopic(bench.cluster, topic);
          if (parsed?.kind !== "boardRequest") return;
          const decoded = decodeRequests(payload.toString("utf8"), { client: parsed.client });
          if (!decoded.ok) return;
          const replies = decoded.value.requests.map((request) => {
            const after = request.type === "flight" ? request.after : 0;
            const value =
              request.type === "flight"
                ? { records: records.filter(({ number }) => number > after).slice(0, 2), last: records.length }
                : status(name);
            return { client: parsed.client, request: request.request, outcome: { kind: "ok", value } } as const;
          });
          // Answers contain only plain JSON.
          const text = encodeReplies({ from: name, boot: 1, seq: 9, replies: JSON.parse(JSON.stringify(replies)) });
          connection.publish(topics.reply(parsed.client), text);
        },
      },
    });
    connection.subscribe(topics.boardRequests(name));
    closing.push(() => connection.close());
  });
}

async function until(condition: () => boolean): Promise<void> {
  await vi.waitUntil(condition, { timeout: 120_000, interval: 5 });
}

describe.concurrent("a bench observed over MQTT", () => {
  it("given retained statuses, then the latest one determines the leader and the voters", async () => {
    const own = await startOwnBroker();
    const board = await startBoard("pi-1", [], own);
    const say = (from: string, seq: number, said: BoardStatus) =>
      board.publish(
        topics.status(from),
        encodeStatus({ from, boot: 1, connection: 1, seq, online: true, status: said }),
        true,
      );
    const cluster = await ClusterObserver.connect({ bench, brokers: [{ name: "broker", url: own }], keys: null });
    closing.push(() => cluster.close());
    expect(cluster.view(["pi-1"])).toEqual({ boards: ["pi-1"], leader: null, voters: ["pi-1", "pi-2", "pi-3"] });
    say("pi-1", 2, status("pi-1", { role: "leader" }));
    await until(() => cluster.view([]).leader === "pi-1");
    expect(cluster.view([]).voters).toEqual(["pi-1", "pi-2"]);
    say("pi-2", 7, status("pi-2", { role: "leader", term: 3, leader: "pi-2", voters: ["pi-2", "pi-3.a"] }));
    await until(() => cluster.view([]).leader === "pi-2");
    say("pi-2", 6, status("pi-2", { term: 3, leader: null, voters: [] }));
    say("pi-3", 1, status("pi-3", { term: 1, leader: "pi-3" }));
    expect((await cluster.statuses()).get("pi-1")?.member).toBe("pi-1");
    expect(cluster.view([])).toEqual({ boards: [], leader: "pi-2", voters: ["pi-2", "pi-3"] });
  });

  it("given a board that disconnects, then its will counts, although it is older than the latest status", async () => {
    const of = (connection: number, seq: number, said: BoardStatus | null) =>
      encodeStatus({ from: "pi-3", boot: 1, connection, seq, online: said !== null, status: said });
    const own = await startOwnBroker();
    const cluster = await ClusterObserver.connect({ bench, brokers: [{ name: "broker", url: own }], keys: null });
    closing.push(() => cluster.close());
    const connectPi3 = (connection: number): Promise<Connection> =>
      new Promise((resolve) => {
        const board = new Connection({
          url: own,
          name: "pi-3",
          keys: null,
          will: () => ({ topic: topics.status("pi-3"), payload: of(connection, 10 * connection, null) }),
          handlers: { up: () => resolve(board), down: () => undefined, message: () => undefined },
        });
        closing.push(() => board.close());
      });
    /** Reports repeatedly, since a busy machine may lose a connection. */
    const report = (board: Connection, ...payloads: readonly string[]) => {
      for (const payload of payloads) board.publish(topics.status("pi-3"), payload, true);
    };
    const first = await connectPi3(1);
    await until(() => {
      report(first, of(1, 19, status("pi-3")));
      return cluster.boards.isConnected("pi-3", "broker") === true;
    });
    first.destroy();
    await until(() => cluster.boards.isConnected("pi-3", "broker") === false);

    const second = await connectPi3(2);
    await until(() => {
      report(second, of(2, 21, status("pi-3")));
      return cluster.boards.isConnected("pi-3", "broker") === true;
    });
    // A broker may publish the will of the first connection late.
    await until(() => {
      report(second, of(2, 22, status("pi-3", { term: 9, leader: "pi-3" })), of(1, 10, null));
      return cluster.view([]).leader === "pi-3" && cluster.boards.isConnected("pi-3", "broker") === true;
    });
  });

  it("given flight recorders, then it fetches all records in parts, and keeps the received events of a board that does not answer", async () => {
    const board = await startBoard("pi-2", [1, 2, 3, 4, 5].map(record));
    const cluster = await ClusterObserver.connect({ bench, brokers: [{ name: "broker", url }], keys: null });
    closing.push(() => cluster.close());
    let published = 0;
    const publishing = setInterval(() => {
      published += 1;
      board.publish(topics.event("pi-3"), encodeEvent({ from: "pi-3", boot: 1, seq: published, record: record(77) }));
    }, 5);
    const records = await cluster.flightRecords();
    clearInterval(publishing);
    const of = (name: string) =>
      new Set(records.filter((each) => each.board === name).map((each) => each.record.number));
    expect(of("pi-2")).toEqual(new Set([1, 2, 3, 4, 5]));
    expect(of("pi-3")).toEqual(new Set([77]));
  });
});
