import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { type LocalBench, startLocalBench } from "../../controller/bench/local/local-bench.ts";
import { zookeeper } from "../../device/gateway/zookeeper/protocol.ts";
import { controllerNode, parseBench } from "../../hardware/bench.ts";
import { askWord, lacksKazoo } from "./programs.fixture.ts";

test.skipIf(lacksKazoo())(
  "given kazoo on three boards, when cables are cut and boards killed, then locks, writes and sessions keep their promises",
  async () => {
    const bench = parseBench("boards: 3\ntiming: sd-card\nprotocols: { zookeeper: true }", "bench.yaml");
    const local = await startLocalBench({ bench, folder: null, forwarders: true });
    try {
      expect(await direct(local, fileURLToPath(new URL("clients/faults.py", import.meta.url)))).toEqual([
        "the node is there: True",
        "the node ends: True",
        "the holder trusts its lock when the other one gets it: False",
        "the token increases: True",
        "the holder learns that its session has expired: True",
        "all writes are there, once: True",
      ]);
    } finally {
      await local.close();
    }
  },
);

/** Runs a script that orders faults. Returns its other lines. */
async function direct(local: LocalBench, script: string): Promise<readonly string[]> {
  const addresses = (await local.addressesFor(zookeeper, controllerNode))
    .map(({ host, port }) => `${host}:${port}`)
    .join();
  const environment = { ...process.env, ["ZOOKEEPER"]: addresses };
  const child = spawn("/usr/bin/python3", [script], { env: environment, stdio: ["pipe", "pipe", "inherit"] });
  const lines: string[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    const [mark, fault, name = ""] = line.split(" ");
    if (mark !== "!") {
      lines.push(line);
      continue;
    }
    if (fault === "cut") local.cabling.cut(name, "both", null);
    else if (fault === "heal") local.cabling.heal(name);
    else await local.machines.kill(await leaderOf(local));
    child.stdin.write("done\n");
  }
  return lines;
}

/** The board that says that it leads. */
async function leaderOf(local: LocalBench): Promise<string> {
  for (;;) {
    for (const { board, host, port } of await local.addressesFor(zookeeper, controllerNode))
      if ((await askWord(`${host}:${port}`, "srvr")).includes("Mode: leader")) return board;
  }
}
