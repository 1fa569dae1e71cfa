import { describe } from "vitest";
import { builtInBench } from "../../controller/base/built-in.ts";
import { type LocalBench, startLocalBench } from "../../controller/bench/local/local-bench.ts";
import { connect } from "../../device/mqtt/client.ts";
import { parseBench } from "../../hardware/bench.ts";
import { lacks } from "../parts.fixture.ts";
import { describeClientLibrary, type LibraryBench, patient } from "./library.suite.ts";
import { createMosquittoBench, leaderOf } from "./mosquitto-bench.fixture.ts";

for (const name of ["five-boards", "inbox-per-board"]) {
  describeClientLibrary(`the local bench ${name}`, () => createLocalLibraryBench(name));
}

describe.skipIf(lacks("mosquitto"))("with Debian's broker", () => {
  describeClientLibrary("Mosquitto", createMosquittoBench);
});

async function createLocalLibraryBench(name: string): Promise<LibraryBench> {
  const bench = parseBench(builtInBench(name)?.text ?? "", `${name}.yaml`);
  const boards = bench.boards.map((board) => board.name);
  const local = await startLocalBench({ bench, folder: null, forwarders: true });
  const brokers = local.brokers.map(({ url }) => url);
  const watcher = await connect({ cluster: bench.cluster, brokers, ...patient });
  return {
    connect: (options) => connect({ cluster: bench.cluster, brokers, ...patient, ...options }),
    cutClients: () => toAll(local, "pause", boards),
    async heal() {
      await toAll(local, "resume", boards);
      await toAll(local, "start", boards);
    },
    loseLeader: async () => toAll(local, "kill", [await leaderOf(watcher)]),
    async close() {
      await watcher.close();
      await local.close();
    },
  };
}

async function toAll(
  local: LocalBench,
  kind: "pause" | "resume" | "start" | "kill",
  boards: readonly string[],
): Promise<void> {
  await Promise.all(boards.map((board) => local.machines[kind](board)));
}
