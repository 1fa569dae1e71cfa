import { connect } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import type { ExperimentBench } from "../../controller/base/bench.ts";
import { connectClients } from "../../controller/bench/clients/run-clients.ts";
import { fillKeyFolder } from "../../controller/bench/keys/key-folder.ts";
import { rosterOf } from "../../controller/bench/keys/roster.ts";
import { realTime } from "../../controller/bench/time.ts";
import { checkHistory } from "../../controller/check/check-events.ts";
import { parseExperiment } from "../../controller/experiment/experiment.ts";
import { secureContextOf } from "../../device/mqtt/connection.ts";
import { readKeys } from "../../device/mqtt/read-keys.ts";
import { parseBench } from "../../hardware/bench.ts";
import type { HistoryEvent } from "../../sim/cluster/history.ts";
import { temporaryFolder } from "../folders.fixture.ts";
import { startBoards } from "./boards.fixture.ts";

test("given a rack with keys, when two runs use its port at once, then each has a valid history over TLS, and leaves no node", async () => {
  const folder = temporaryFolder();
  const bench = parseBench("boards: 1\nbrokers: [{ name: broker, board: pi-1 }]", "bench.yaml");
  const subjects = rosterOf(bench, { clients: ["alice"], hosts: [] });
  await fillKeyFolder(folder, { authorityName: "test", subjects, days: 2, now: new Date() });
  const boards = await startBoards(1, folder);
  onTestFinished(() => boards.close());
  const address = { board: "pi-1", host: "127.0.0.1", port: Number(boards.addresses[0]?.split(":")[1]) };
  const access = { addresses: [address], keys: readKeys(folder, "alice") };
  const rack: Partial<ExperimentBench> = { kind: "rack", bench, accessTo: () => Promise.resolve(access) };
  const { workload } = parseExperiment(
    "duration: 1s\nworkload: { kind: zookeeper, operationsPerSecond: 100 }",
    "a.yaml",
  );

  async function run(seed: number): Promise<string> {
    const history: HistoryEvent[] = [];
    const { all, close } = await connectClients(
      rack as ExperimentBench,
      { workload, faults: [] },
      {
        time: realTime,
        seed,
        warn: () => undefined,
        record: (event) => history.push({ ...event, atUs: realTime.nowUs() }),
        note: () => undefined,
      },
    );
    for (const client of all) client.startWork();
    await expect.poll(() => all.every(({ answered }) => answered >= 20)).toBe(true);
    for (const client of all) client.stopWork();
    await expect.poll(() => all.every(({ isQuiet }) => isQuiet)).toBe(true);
    await close();
    return checkHistory(history).verdict;
  }

  expect(await Promise.all([run(1), run(2)])).toEqual(["valid", "valid"]);
  const socket = connect({ ...address, secureContext: secureContextOf(access.keys) });
  socket.write("mntr");
  expect((await socket.toArray()).join("")).toMatch(/zk_znode_count\t4\n/);
});
