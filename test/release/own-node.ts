/**
 * A release test of the card image: an emulated board installs Node from its card, as after `adrift flash --node`. Then it runs
 * `faults-on-board.ts`, and the doctor reads its system.
 *
 *   node test/release/own-node.ts
 */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { bundle, ownModule } from "../../controller/base/child/bundle.ts";
import type { EmulatedBoard } from "../../controller/bench/qemu/emulated-board.ts";
import { machineFiles } from "../../controller/bench/qemu/models.ts";
import { openQemuBench } from "../../controller/bench/qemu/open.ts";
import { writeEmulatedCard } from "../../controller/bench/setup/cards/emulated-card.ts";
import { probeSystem } from "../../controller/bench/setup/doctor/system-probe.ts";
import { judgeSystem } from "../../controller/bench/setup/doctor/systems.ts";
import { getBoardNode } from "../../controller/bench/setup/node/board-node.ts";
import { cardPlatform } from "../../controller/bench/setup/node/node-archive.ts";
import { parseBench } from "../../hardware/bench.ts";

const file = process.env["ADRIFT_IMAGE_NODE"];
const archive = await getBoardNode(cardPlatform, file ? { path: file, name: file } : null, log);
const faults = await bundle({ entryPoints: [ownModule("./faults-on-board", import.meta.url)] });
const bench = await openQemuBench({
  bench: parseBench("name: release\nboards: 1\n", "release.yaml"),
  raft: { leaseReads: false, clockDriftPpmMax: null, snapshotAfterEntries: null, trailingEntries: null },
  log,
  async writeCard(card) {
    await writeEmulatedCard(card, archive);
    const boot = `${join(card.boardFolder, machineFiles.card)}@@4M`;
    execFileSync("mcopy", ["-i", boot, "-", "::/faults.mjs"], { input: faults });
  },
});
try {
  const board = bench.boardOf("pi-1");
  assert.equal((await run(board, "node --version")).trim(), archive.version);
  await run(board, "gzip -V && xz -V && wget --help");

  const facts = await probeSystem(board);
  assert(facts !== null);
  // The certificates of an emulated bench always expire soon.
  const findings = judgeSystem(board.name, { ...facts, certificates: "" }).map(
    ({ condition, what }) => `${condition}: ${what}`,
  );
  log([facts.versions, facts.space, ...findings].join("\n"));
  assert.match(findings.join("\n"), /^ok: card .*\nunchecked: .*supply.*$/);

  // On so slow a machine, the kernel would write the node's unflushed file before the power cut.
  await run(board, "sync; sysctl vm.dirty_writeback_centisecs=0 vm.dirty_ratio=60 vm.dirty_background_ratio=50");
  // An owner's older Node, which a confined node must not get.
  await run(board, "echo 'echo v20.19.0' | install -D /dev/stdin /usr/local/bin/node");
  log(await run(board, "/opt/adrift/bin/node /boot/firmware/faults.mjs"));
} finally {
  await bench.close();
}

async function run(board: EmulatedBoard, script: string): Promise<string> {
  const { status, out } = await board.run(["sh", "-c", script]);
  assert.equal(status, 0, out);
  return out;
}

function log(line: string): void {
  process.stdout.write(`${line}\n`);
}
