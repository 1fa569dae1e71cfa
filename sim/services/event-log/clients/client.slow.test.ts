import { describe, expect, inject, it } from "vitest";
import { TestCluster } from "../../../../device/gateway/kafka/cluster.fixture.ts";
import { createRandom } from "../../../../device/random.ts";
import type { HistoryEvent } from "../../../cluster/history.ts";
import { EventQueue } from "../../../kernel/queue.ts";
import type { ClientEnd } from "../../../network/streams.ts";
import type { ClientConnection } from "../../client.ts";
import type { LogClientEvent } from "../events.ts";
import type { Polled } from "../log-recorder.ts";
import { defaultEventLogSettings, type EventLogSettings } from "../settings.ts";
import { EventLogClient } from "./client.ts";

const names = ["a", "b", "c"];

/** A client beside each of three boards. */
class Run {
  readonly cluster = new TestCluster();
  readonly history: Omit<HistoryEvent, "atUs">[] = [];
  readonly events: LogClientEvent[] = [];
  readonly clients: readonly EventLogClient[];
  /** Whether the boards' responses are lost. */
  isDeaf = false;
  readonly #queue = new EventQueue();

  constructor(changes: Partial<EventLogSettings>, seed = 1) {
    const settings = { ...defaultEventLogSettings, ...changes };
    const workload = { clients: 3, operationsPerSecond: 30, timeoutUs: 5_000_000, retryAfterUs: 300_000, settings };
    this.clients = names.map(
      (home, index) =>
        new EventLogClient(workload, {
          name: `c${index + 1}`,
          index,
          random: createRandom(`${seed} ${home}`),
          queue: this.#queue,
          boards: [...names.slice(index), ...names.slice(0, index)],
          prefix: "",
          open: (board, end) => this.#open(home, board, end),
          record: (event) => this.history.push(event),
          note: (event) => this.events.push(event),
        }),
    );
    for (const client of this.clients) client.startWork();
    this.pass(4_000);
  }

  pass(ms: number): void {
    for (let passed = 0; passed < ms; passed += 20) {
      this.#queue.runUntil(this.#queue.nowUs + 20_000);
      this.cluster.settle();
      this.cluster.pass(20);
    }
  }

  /** Heals all boards, and ends the run as a bench does. */
  finish(): void {
    for (const board of this.cluster.boards) board.isCut = false;
    for (const client of this.clients) client.hurry();
    this.until(() => this.clients.every(({ answered }) => answered === 1));
    for (const client of this.clients) client.stopWork();
    this.until(() => this.clients.every(({ isQuiet }) => isQuiet));
  }

  until(condition: () => boolean): void {
    for (let passed = 0; passed < 20_000 && !condition(); passed += 100) this.pass(100);
    expect(condition()).toBe(true);
  }

  /** The values of the sends with this outcome. */
  sent(outcome: HistoryEvent["type"]): readonly unknown[] {
    const open = new Map<string, unknown>();
    return this.history.flatMap(({ op, type, process, value }) => {
      if (type === "invoke") open.set(process, value);
      return op === "send" && type === outcome ? [open.get(process)] : [];
    });
  }

  read(by: "final" | "consumer"): readonly unknown[] {
    const polls = this.history.filter(
      ({ op, type, process }) => op === "poll" && type === "ok" && process.includes(by),
    );
    return polls.flatMap(({ result }) => (result as readonly Polled[]).map(([, value]) => value));
  }

  get lost(): readonly unknown[] {
    const kept = new Set(this.read("final"));
    return this.sent("ok").filter((value) => !kept.has(value));
  }

  #open(home: string, name: string, end: ClientEnd): ClientConnection {
    const [from, to] = [home, name].map((each) => this.cluster.boards.find((board) => board.name === each));
    const client = this.cluster.connect(to);
    let isOpen = true;
    const works = (): boolean => {
      isOpen &&= from === to || !(from?.isCut || to?.isCut);
      return isOpen && !client.isClosed;
    };
    client.read = (bytes) => {
      if (!this.isDeaf) this.#queue.at(this.#queue.nowUs, () => works() && end.received(bytes, 0));
    };
    return {
      write: (bytes) => void (works() && client.write(bytes)),
      end() {
        isOpen = false;
        client.board.gateway.disconnected(client.id);
      },
    };
  }
}

const repeatsIn = (values: readonly unknown[]): number => values.length - new Set(values).size;

describe("the clients of the event log", () => {
  it("create the topic with the workload's settings, and read each record once", () => {
    const topic = { ...defaultEventLogSettings.topic, minIsr: 1, flushFirst: false, eligibleLeaders: false };
    const run = new Run({ partitions: 3, topic });
    run.finish();
    expect(run.cluster.topics.topicNamed("events")?.settings).toEqual(topic);
    expect(run.sent("ok").length).toBeGreaterThan(100);
    expect(run.read("final").toSorted()).toEqual(run.sent("invoke").toSorted());
    expect(run.read("consumer").length).toBeGreaterThan(100);
    expect(repeatsIn(run.read("consumer"))).toBe(0);
    expect(run.events.filter(({ kind }) => kind === "readToEnd")).toHaveLength(3);
  });

  it.each([
    [1, true],
    ["all", false],
  ] as const)("keep writing to a leader that is cut off; acks=%s loses records: %s", (acks, loses) => {
    const run = new Run({ acks });
    run.cluster.leaderOf("events").isCut = true;
    run.pass(7_000);
    run.finish();
    expect(run.lost.length > 50).toBe(loses);
    expect(run.lost.length === 0).toBe(!loses);
    expect(run.sent("fail").filter((value) => run.read("final").includes(value))).toEqual([]);
  });

  it.each([true, false])("repeat batches whose response is lost; idempotent: %s", (idempotent) => {
    const run = new Run({ idempotent });
    run.isDeaf = true;
    run.pass(2_000);
    run.isDeaf = false;
    run.finish();
    expect(repeatsIn(run.read("final")) === 0).toBe(idempotent);
    expect(run.sent("ok")).toHaveLength(run.sent("invoke").length);
  });

  it("never call a send failed that is in the log, and continue after giving up", () => {
    const run = new Run({});
    run.isDeaf = true;
    run.pass(8_000);
    run.isDeaf = false;
    run.finish();
    const kept = run.read("final");
    expect(run.sent("info").some((value) => kept.includes(value))).toBe(true);
    expect(run.sent("fail").filter((value) => kept.includes(value))).toEqual([]);
    expect([repeatsIn(kept), run.lost]).toEqual([0, []]);
  });

  it("call a send failed if every attempt was refused for too few replicas", () => {
    const run = new Run({});
    const leader = run.cluster.leaderOf("events");
    for (const board of run.cluster.boards) board.isCut = board !== leader;
    run.pass(12_000);
    run.finish();
    const kept = run.read("final");
    expect(run.sent("fail").length).toBeGreaterThan(10);
    expect(run.sent("fail").filter((value) => kept.includes(value))).toEqual([]);
  });

  it("report an unknown outcome with acks=0", () => {
    const run = new Run({ acks: 0 });
    run.finish();
    expect(run.sent("ok")).toHaveLength(4);
    expect(run.read("final")).toHaveLength(run.sent("info").length + 4);
  });

  it("repeat the records of a consumer that is cut off, and have its old commit refused", () => {
    const run = new Run({ partitions: 2, commitEveryMs: 3_000 });
    run.cluster.b.isCut = true;
    run.pass(6_000);
    run.finish();
    expect(repeatsIn(run.read("consumer"))).toBeGreaterThan(0);
    const refused = run.history.filter(({ op, type }) => op === "commit" && type === "fail");
    expect(refused.map(({ process }) => process.slice(0, 2))).toEqual(["c2"]);
  });

  it("are served soon after a cut, however long the session and the time between commits are", () => {
    const run = new Run({ sessionTimeoutMs: 60_000, commitEveryMs: 60_000 });
    run.cluster.a.isCut = true;
    run.pass(2_000);
    run.finish();
    expect(run.lost).toEqual([]);
  });

  it.each(inject("isThorough") ? [1, 2] : [1])(
    "are served with any versions, restarts and deletions (seed %i)",
    (seed) => {
      const variety = { staticMembers: true, restartEveryMs: 3_000, deletesRecords: true, keys: 3 };
      const run = new Run({ partitions: 2, consumers: 3, commitEveryMs: 100, variety }, seed);
      run.pass(6_000);
      run.finish();
      const consumed = new Set(run.read("consumer"));
      expect(run.lost.length).toBeGreaterThan(0);
      expect(run.lost.filter((value) => !consumed.has(value))).toEqual([]);
    },
  );

  it("remove the topic and the group from boards that outlive the run", () => {
    const run = new Run({});
    run.finish();
    for (const client of run.clients) client.removeData();
    run.until(() => run.clients.every(({ isQuiet }) => isQuiet));
    expect(run.cluster.topics.topicNamed("events")).toBeUndefined();
    expect(run.cluster.connect().call("listGroups", {}).groups).toEqual([]);
  });
});
