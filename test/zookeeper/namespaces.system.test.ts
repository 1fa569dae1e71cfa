import { spawn } from "node:child_process";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { expect, test, vi } from "vitest";
import { netnsParts } from "../../controller/bench/netns/requirements.fixture.ts";
import { output, WatchedRun } from "../../controller/bench/netns/run.fixture.ts";
import { useTemporaryFolder } from "../folders.fixture.ts";
import { lacks } from "../parts.fixture.ts";
import { lacksKazoo } from "./programs.fixture.ts";

const isSkipped = lacks(...netnsParts) || lacksKazoo();

const folder = useTemporaryFolder();

test.skipIf(isSkipped)(
  "given boards in network namespaces, then kazoo reaches a board, and loses it when that board's cable is cut",
  async () => {
    rmSync(join(folder, "runs"), { recursive: true, force: true });
    writeFileSync(join(folder, "calm.yaml"), "duration: 10m\n");
    const run = new WatchedRun(folder, ["calm.yaml", "--bench", "netns", "--json"]);
    try {
      // A bench that starts heals all cables, and would undo an earlier cut. The run's folder is created after that.
      await vi.waitUntil(() => existsSync(join(folder, "runs/latest")), patience);
      const keys = join(tmpdir(), ...run.folders(), "keys");
      const [address = ""] = /10\.77\.\d+\.\d+/.exec(output(["ip", "-n", run.namespaceOf("pi-1"), "address"])) ?? [];
      const nextState = connect(run, `${address}:2181`, keys);
      expect(await nextState()).toBe("CONNECTED");
      const setPort = (state: string) => output(["ip", "-n", run.namespaceOf("switch"), "link", "set", "port1", state]);
      setPort("down");
      expect(await nextState()).toBe("SUSPENDED");
      setPort("up");
      // After a long cut, the session is lost first.
      const next = await nextState();
      expect(next === "LOST" ? await nextState() : next).toBe("CONNECTED");
    } finally {
      run.interrupt();
      await run.isGone();
    }
  },
);

const patience = { timeout: 120_000, interval: 50 };

/** Starts kazoo at the controller's place in the network. Returns a function that waits for its next state. */
function connect(run: WatchedRun, address: string, keys: string): () => Promise<string> {
  const script = fileURLToPath(new URL("clients/behind_a_cable.py", import.meta.url));
  const env = { ...process.env, ["ZOOKEEPER"]: address, ["KEYS"]: keys };
  const command = ["netns", "exec", run.namespaceOf("controller"), "/usr/bin/python3", script];
  // It ends with the namespace.
  const child = spawn("ip", command, { env, stdio: ["pipe", "pipe", "inherit"] });
  const states: string[] = [];
  createInterface({ input: child.stdout }).on("line", (state) => states.push(state));
  return () => vi.waitUntil(() => states.shift(), patience);
}
