import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { lacks } from "../parts.fixture.ts";
import { classroomParts } from "./classroom.fixture.ts";
import { OperatedRack } from "./operated-rack.fixture.ts";
import { StockClients, stores } from "./stock-clients.fixture.ts";

const packages = ["kazoo", "redis", "confluent_kafka"].map((name) => `/usr/lib/python3/dist-packages/${name}`);
const five = ["pi-1", "pi-2", "pi-3", "pi-4", "pi-5"];
const [initial, added] = [five.slice(0, 3), five.slice(3)];
const [removed, remaining] = [five.slice(0, 2), five.slice(2)];
const replicasByTopic = Object.entries({ single: 1, triple: 3 });

// The tests are the steps of one rack's life, in their order.
describe.skipIf(lacks(...classroomParts, ...packages))(
  "a rack changes its boards while stock clients write and read",
  () => {
    let rack: OperatedRack;
    let clients: StockClients;
    beforeAll(async () => {
      rack = await OperatedRack.create(five);
    });
    afterAll(() => rack?.room.close());

    async function install(boards: readonly string[]): Promise<void> {
      const files = "--image raspios-lite.img.xz --node node-v26-linux-arm64.tar.xz";
      await rack.type("npx adrift init");
      for (const board of boards)
        await rack.type(`sudo npx --no-install adrift flash ${board} ${files} --drive /dev/sdb`);
      await rack.switchOn(boards);
    }

    test("three boards serve topics of one and of three replicas", async () => {
      await rack.describe(initial);
      await install(initial);
      await rack.expectVoters(initial);
      for (const [topic, replicas] of replicasByTopic)
        await rack.adrift(`topics create ${topic} --partitions 3 --replicas ${replicas} --timeout 1m`);
      clients = new StockClients(rack, "work", five);
      await clients.expectProgress();
    });

    test("it grows to five boards", async () => {
      await rack.describe(five);
      await install(added);
      await rack.adrift(`members add ${added.join(" ")}`);
      await rack.expectVoters(five);
      await clients.expectProgress();
    });

    test("all five are deployed", async () => {
      // A board that already has the program would not restart.
      const mark = "// earlier";
      for (const board of five) rack.room.board(board).sh(`echo '${mark}' >>/opt/adrift/board.mjs`);
      await rack.adrift("deploy");
      for (const board of five)
        expect(rack.room.board(board).sh("tail -n 1 /opt/adrift/board.mjs")).not.toContain(mark);
      await clients.expectProgress();
    });

    test("two initial boards are removed: one is switched off at once, and the other later", async () => {
      await rack.adrift(`members remove ${removed.join(" ")}`);
      for (const board of removed.toReversed()) {
        await rack.room.board(board).cutPower();
        await clients.expectProgress();
      }
      await rack.describe(remaining);
      await rack.expectVoters(remaining);
    });

    test.each(replicasByTopic)("the topic %s keeps its replication factor of %d", async (topic, replicas) => {
      const partitions = async () => JSON.parse(await rack.adrift(`topics describe ${topic} --json`)).result.partitions;
      const boards = Array(replicas).fill(expect.toBeOneOf(remaining));
      await expect.poll(partitions).toMatchObject(Array(3).fill({ replicas: boards, isr: boards }));
    });

    test("the remaining boards have all that was acknowledged or read", async () => {
      await clients.finish();
      const dump = new StockClients(rack, "dump", remaining);
      await dump.finish();
      for (const store of stores) {
        const kept = new Set(dump.numbers(store, "kept"));
        const seen = new Set([...clients.numbers(store, "acknowledged"), ...clients.numbers(store, "read")]);
        const lost = [...seen].filter((number) => !kept.has(number));
        expect.soft({ lost, missed: clients.numbers(store, "missed") }, store).toEqual({ lost: [], missed: [] });
      }
    });
  },
);
