import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { lacks } from "../parts.fixture.ts";
import { startBoards, type TestBoards } from "./boards.fixture.ts";
import { type RealServer, startRealServer } from "./real-server.fixture.ts";
import { scenarios } from "./scenarios.fixture.ts";
import { transcribe } from "./transcript.fixture.ts";

describe.skipIf(lacks("/usr/share/zookeeper/bin/zkServer.sh"))("given a board and Debian's ZooKeeper server", () => {
  let real: RealServer;
  let boards: TestBoards;

  beforeAll(async () => {
    [real, boards] = await Promise.all([startRealServer(), startBoards(1)]);
  });

  afterAll(async () => {
    real?.close();
    await boards?.close();
  });

  test.each(Object.keys(scenarios))(
    "when both get the same requests, then both give the same answers: %s",
    async (name) => {
      const scenario = scenarios[name] ?? [];
      const [address = ""] = boards.addresses;
      expect(await transcribe(address, scenario)).toEqual(await transcribe(real.address, scenario));
    },
  );
});
