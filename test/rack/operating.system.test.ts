import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { lacks } from "../parts.fixture.ts";
import { classroomParts } from "./classroom.fixture.ts";
import { OperatedRack } from "./operated-rack.fixture.ts";

const founders = ["pi-1", "pi-2", "pi-3"];
const five = [...founders, "pi-4", "pi-5"];
const remaining = ["pi-2", "pi-3", "pi-4"];

// The tests are the steps of one rack's life, in their order.
describe.skipIf(lacks(...classroomParts))("an owner operates a rack", () => {
  let rack: OperatedRack;
  beforeAll(async () => {
    rack = await OperatedRack.create(five);
  });
  afterAll(() => rack?.room.close());

  test("three boards found the cluster", async () => {
    await rack.describe(founders);
    await rack.install(founders);
    await rack.expectVoters(founders);
    await rack.adrift("put greeting hello --timeout 1m");
  });

  const settingsOf = (board: string) => parse(rack.room.board(board).sh("cat /etc/adrift/board.yaml"));

  test("it grows to five boards, and the first three keep their cards and programs", async () => {
    rack.room.board("pi-1").sh("echo '// own build' >>/opt/adrift/board.mjs");
    await rack.describe(five);
    await rack.install(["pi-4", "pi-5"]);
    expect(await rack.adrift("members add pi-4 pi-5 --timeout 1m")).toContain("survives 2 failures");
    await rack.expectVoters(five);
    const all = { length: 5 };
    expect(settingsOf("pi-1")).toMatchObject({ founders, boards: all, brokers: all, kafka: { addresses: all } });
    expect(rack.room.board("pi-1").sh("tail -n 1 /opt/adrift/board.mjs")).toContain("own build");
    expect(await rack.adrift("members add pi-4 pi-5 --timeout 1m")).not.toContain("restart");
  });

  test("it shrinks to three without a founder and a dead board, whose partitions move", async () => {
    await rack.adrift("topics create orders --partitions 5 --replicas 3 --timeout 1m");
    await rack.room.board("pi-5").cutPower();
    await rack.adrift("members remove pi-1 pi-5 --timeout 1m");
    await rack.room.board("pi-1").cutPower();
    await rack.describe(remaining);
    expect(await rack.adrift("topics describe orders --timeout 1m")).not.toMatch(/pi-[15]/);
    await rack.adrift("deploy");
    expect(settingsOf("pi-2")).toMatchObject({ founders, boards: { length: 3 }, brokers: { length: 3 } });
    await rack.expectVoters(remaining);
    expect(await rack.adrift("get greeting --timeout 1m")).toContain("hello");
  });
});
