import { join } from "node:path";
import { expect, test } from "vitest";
import { parseBench } from "../../../../../hardware/bench.ts";
import { temporaryFolder } from "../../../../../test/folders.fixture.ts";
import { createRunKeys } from "../../../keys/key-folder.ts";
import { boardCard } from "../../cards/board-card.ts";
import { parseSettings } from "../machines/installation.ts";
import { blankMachine } from "./model-boards.fixture.ts";
import { recoveredBenchText } from "./recovered-bench.ts";

const boards =
  "boards: [{ name: a, address: a.local }, { name: b, address: 192.0.2.2 }, { name: c, address: c.local }]";

test.each([
  `brokers: [{ name: x, board: a }, { name: y, board: b, address: "192.0.2.2:8884" }, { name: z, board: c }]
timing: sd-card
raft: { replication: pull }
quotaMegabytes: 48
protocols: { kafka: { replicas: 2 }, redis: { port: 7000, lagMax: none, mode: best-effort }, zookeeper: true }`,
  "brokers: [{ name: hub, address: 192.0.2.7 }]\nprotocols: { kafka: true }",
  "brokers: [{ name: hub, board: a }]\ncluster: other\nprotocols: { redis: true }",
])("the bench that one board's settings give has the same settings for all boards: %s", async (rest) => {
  const folder = temporaryFolder();
  const bench = parseBench(`${boards}\n${rest}`, "lab.yaml");
  await createRunKeys(join(folder, "keys"), bench, []);
  const settingsIn = (each: typeof bench) =>
    ["a", "b", "c"].map((name) => boardCard(each, folder, name, ["a"]).configuration);
  const settings = parseSettings(settingsIn(bench)[0] ?? "");
  const text = recoveredBenchText([{ ...blankMachine("a"), data: "used", settings }]) ?? "";
  expect(settingsIn(parseBench(text, "bench.yaml"))).toEqual(settingsIn(bench));
});
