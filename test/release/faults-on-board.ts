/** Runs as root on an emulated board: confines a node with the agent's code, and carries out the faults that depend on the system. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { Overlay } from "../../controller/tester/boards/agent/overlay.ts";
import { Workspace } from "../../controller/tester/boards/agent/workspace.ts";
import type { AgentSetup, Tunnels } from "../../controller/tester/boards/protocol.ts";
import { createRandom } from "../../device/random.ts";

const network: Tunnels = {
  kind: "tunnels",
  id: 1,
  nodes: [1, 2].map((at) => ({ name: `pi-${at}`, address: `192.0.2.${at}`, boardAddress: "127.0.0.1" })),
};
const setup: AgentSetup = {
  run: "release",
  isRemote: true,
  program: { command: ["sh", "-e"], folder: ".", files: [] },
  sitecustomize: "",
  userId: 60_000,
  mustConfine: true,
  setup: null,
  handover: { saved: null, hasFiles: false, clients: 0, messages: 0 },
  faults: ["power-cut", "disk-full", "clock-jump"],
  network,
};
const folder = mkdtempSync("/var/lib/adrift-nodes-");
const workspace = new Workspace(folder, "pi-1", setup, new Overlay("pi-1", network, false));
const { disk, clock, unconfined } = workspace;
assert.equal(unconfined, null);
if (typeof disk === "string") assert.fail(disk);

assert.equal(asNode("node --version"), `${process.version}\n`);
process.stdout.write("The node finds Adrift's Node, also beside an older one.\n");

asNode("echo kept >flushed; sync flushed .; seq 1000 >unflushed");
await disk.cutPower(() => Promise.resolve(), createRandom("release"));
assert.equal(asNode("cat flushed; seq 1000 | cmp -s - unflushed || echo lost"), "kept\nlost\n");
process.stdout.write("A power cut loses only what was not flushed.\n");

await disk.setFull(true);
assert.throws(() => asNode("seq 10000 >more"), /No space left/);
await disk.setFull(false);
asNode("seq 10000 >more");
process.stdout.write("A full disk rejects writes, and recovers.\n");

clock?.jump(86_400_000_000);
const nodeSeconds = Number(asNode("python3 -c 'import time; time.sleep(0.1); print(time.time())'"));
assert.equal(Math.round((nodeSeconds - Date.now() / 1_000) / 3_600), 24);
process.stdout.write("The node's clock jumps by a day.\n");

function asNode(input: string): string {
  const { file, args, environment } = workspace.command;
  return execFileSync(file, args, { input, env: environment, encoding: "utf8", stdio: "pipe" });
}
