import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { fillKeyFolder } from "../../controller/bench/keys/key-folder.ts";
import { rosterOf } from "../../controller/bench/keys/roster.ts";
import { parseBench } from "../../hardware/bench.ts";
import { useTemporaryFolder } from "../folders.fixture.ts";
import { startBoards } from "./boards.fixture.ts";
import { lacksKazoo, linesOf } from "./programs.fixture.ts";

const keys = useTemporaryFolder();

test.skipIf(lacksKazoo())(
  "given a board with keys, then it serves clients with a certificate, and no others",
  async () => {
    const bench = parseBench("boards: 1\nbrokers: [{ name: broker, board: pi-1 }]", "bench.yaml");
    const subjects = rosterOf(bench, { clients: ["alice"], hosts: [] });
    await fillKeyFolder(keys, { authorityName: "test", subjects, days: 2, now: new Date() });
    const boards = await startBoards(1, keys);
    const script = fileURLToPath(new URL("clients/encrypted.py", import.meta.url));
    const environment = { ZOOKEEPER: boards.addresses.join(), KEYS: keys };
    try {
      expect(await linesOf("/usr/bin/python3", [script], { environment })).toEqual([
        "with a certificate True",
        "without one False",
      ]);
    } finally {
      await boards.close();
    }
  },
);
