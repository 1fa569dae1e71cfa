import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { readBoardConfiguration } from "../../../../device/board/configuration/read-configuration.ts";
import { parseBench } from "../../../../hardware/bench.ts";
import { useTemporaryFolder } from "../../../../test/folders.fixture.ts";
import { fillKeyFolder } from "../../keys/key-folder.ts";
import { rosterOf } from "../../keys/roster.ts";
import { boardCard } from "./board-card.ts";

const folder = useTemporaryFolder();
const rack = "boards: [{ name: pi-1, address: 192.168.7.11 }]\nbrokers: [{ name: inbox, board: pi-1 }]\n";

beforeAll(async () => {
  const subjects = rosterOf(parseBench(rack, "bench.yaml"), { clients: [], hosts: [] });
  await fillKeyFolder(join(folder, "keys"), { authorityName: "a test", subjects, days: 1, now: new Date() });
});

/** The configuration that the board reads from its card. */
function configurationWith(line: string) {
  const file = join(folder, "board.yaml");
  writeFileSync(file, boardCard(parseBench(`${rack}${line}`, "bench.yaml"), folder, "pi-1", ["pi-1"]).configuration);
  return readBoardConfiguration(file, {});
}

test("given a bench that enables a protocol, then the board serves it with TLS on all interfaces, and otherwise not", () => {
  const { zookeeper, keys } = configurationWith("protocols: { zookeeper: { linearizableReads: true } }");
  expect(zookeeper).toEqual({ host: "0.0.0.0", port: 2181, linearizableReads: true });
  expect(keys).not.toBeNull();
  expect(configurationWith("").zookeeper).toBeUndefined();
});

test("given a protocol on the port of the board's broker, then no card is made", () => {
  expect(() => configurationWith("protocols: { zookeeper: { port: 8883 } }")).toThrow(
    "pi-1 needs port 8883 for its broker and for ZooKeeper clients.",
  );
});
