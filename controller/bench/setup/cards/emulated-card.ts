/** Writes the card of an emulated board: a copy of the card image, with the files that `adrift flash` adds. */

import { randomBytes } from "node:crypto";
import { createReadStream, readFileSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { BenchFailure } from "../../../base/bench.ts";
import { machineFiles } from "../../qemu/models.ts";
import type { EmulatedCard } from "../../qemu/open.ts";
import type { NodeArchive } from "../node/node-archive.ts";
import { boardCard } from "./board-card.ts";
import { boardFiles } from "./board-files.ts";
import { writeFiles } from "./boot-partition.ts";
import { findBootPartition } from "./partition-table.ts";
import { readSystem } from "./system.ts";
import { runTool, ToolError } from "./tools.ts";

/** Writes the card and the files that QEMU boots from, over older ones. @throws {UserError} */
export async function writeEmulatedCard(settings: EmulatedCard, node: NodeArchive | null = null): Promise<void> {
  const { bench, board, raft, bootstraps, image, benchFolder, boardFolder } = settings;
  const path = join(boardFolder, machineFiles.card);
  const { startBytes } = findBootPartition(await buffer(createReadStream(image, { end: 511 })), image);
  const bootFiles = [machineFiles.kernel, machineFiles.ramdisk, machineFiles.deviceTree].map((name) => `::/${name}`);
  try {
    // Two thirds of the image are empty, and take no space this way.
    await runTool(["cp", "--sparse=always", image, path]);
    await runTool(["mcopy", "-n", "-i", `${path}@@${startBytes}`, ...bootFiles, boardFolder]);
  } catch (error) {
    if (!(error instanceof ToolError)) throw error;
    throw new BenchFailure(
      `The disk image of ${board} cannot be written (${error.message}). It needs 400 MB in TMPDIR.`,
    );
  }
  const boot = { name: image, path, startBytes };
  const founders = bench.boards.map(({ name }) => name);
  const files = boardFiles(await readSystem(boot), {
    card: boardCard(bench, benchFolder, board, founders, { ...settings.ports, raft, rejoinAfterDamage: true }),
    program: readFileSync(settings.program),
    lua: readFileSync(settings.lua),
    node,
    bootstraps,
    ssh: null,
    id: randomBytes(16).toString("hex"),
    now: new Date(),
  });
  await writeFiles(boot, files);
}
