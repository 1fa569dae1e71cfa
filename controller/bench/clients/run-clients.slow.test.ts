import { describe, expect, test, vi } from "vitest";
import { stringifyExact } from "../../../device/node/exact-json.ts";
import { type BenchClient, BenchFailure, type ExperimentBench } from "../../base/bench.ts";
import { builtInExperiment, builtInExperimentNames } from "../../base/built-in.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { realTime } from "../time.ts";
import { connectClients } from "./run-clients.ts";

test("given a client that cannot connect, then the others are closed, since they would keep the process alive", async () => {
  const close = vi.fn(() => Promise.resolve());
  const client: BenchClient = { perform: () => Promise.reject(new Error("Nothing is asked.")), close };
  const connectClient = (name: string) =>
    name === "c1" ? Promise.reject(new Error("No broker can be reached.")) : Promise.resolve(client);
  const experiment = parseExperiment("duration: 1s\nworkload: { clients: 3 }\n", "short.yaml");
  const records = { time: realTime, seed: 1, warn: () => undefined, record: () => undefined, note: () => undefined };
  const bench = { bench: { boards: [{ name: "pi-1" }] }, connectClient } as unknown as ExperimentBench;
  const connecting = connectClients(bench, experiment, records);
  await expect(connecting).rejects.toThrow("No broker can be reached.");
  expect(close).toHaveBeenCalledTimes(2);
});

describe("given a rack on whose boards nothing can be started", () => {
  const sites = { install: () => Promise.reject(new BenchFailure("pi-1: SSH fails.")), remote: null, close: vi.fn() };
  const addresses = [{ board: "pi-1", host: "127.0.0.1", port: 1 }];
  const accessTo = () => Promise.resolve({ addresses, keys: null });
  const bench = { kind: "rack", bench: { boards: [{ name: "pi-1" }] }, openSites: () => sites, accessTo };
  const connect = (kind: string, warn = vi.fn()) =>
    connectClients(
      bench as unknown as ExperimentBench,
      parseExperiment(`duration: 1s\nworkload: { kind: ${kind} }`, "x.yaml"),
      {
        time: realTime,
        seed: 1,
        warn,
        record: () => undefined,
        note: () => undefined,
      },
    );

  test("then the cache's clients run on this machine, and a warning says what the run cannot show", async () => {
    const warn = vi.fn();
    const clients = await connect("cache", warn);
    for (const client of clients.all) client.close();
    expect(clients).toMatchObject({ areBesideBoards: false, onBoards: null });
    expect(warn.mock.calls).toEqual([[expect.stringMatching(/pi-1: SSH fails\.\nSo they run on this machine/)]]);
  });

  test("then a lock does not run", async () => {
    await expect(connect("lock")).rejects.toThrow("The clients cannot run beside the boards. pi-1: SSH fails.");
  });
});

test.each(builtInExperimentNames())("the workload of %s reaches an agent unchanged", (name) => {
  const { workload } = parseExperiment(builtInExperiment(name)?.text ?? "", name);
  expect(JSON.parse(stringifyExact(workload))).toEqual(workload);
});
