import { expect, test, vi } from "vitest";
import { createRandom } from "../../device/random.ts";
import type { BenchClient, ExperimentBench } from "../bench.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import { connectClients } from "./run-clients.ts";
import { realTime } from "./time.ts";

test("given a client that cannot connect, then the others are closed, since they would keep the process alive", async () => {
  const close = vi.fn(() => Promise.resolve());
  const client: BenchClient = { perform: () => Promise.reject(new Error("Nothing is asked.")), close };
  const connectClient = (name: string) =>
    name === "c1" ? Promise.reject(new Error("No broker can be reached.")) : Promise.resolve(client);
  const { workload } = parseExperiment("duration: 1s\nworkload: { clients: 3 }\n", "short.yaml");
  const records = { time: realTime, random: createRandom(1), record: () => undefined, note: () => undefined };
  const bench = { bench: { boards: [{ name: "pi-1" }] }, connectClient } as unknown as ExperimentBench;
  const connecting = connectClients(bench, workload, records);
  await expect(connecting).rejects.toThrow("No broker can be reached.");
  expect(close).toHaveBeenCalledTimes(2);
});
