/** The card image for the release test: built on demand and cached. */

import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { BenchFailure } from "../../controller/bench.ts";
import { findPrograms } from "../../controller/benches/local/programs.ts";
import { run } from "../../controller/benches/netns/ip.ts";
import { findBootPartition } from "../../controller/setup/cards/partition-table.ts";

/** The files that an emulated machine boots from. */
export type BaseImage = {
  readonly path: string;
  /** Where its boot partition starts. */
  readonly bootBytes: number;
  readonly kernel: string;
  readonly ramdisk: string;
};

const top = fileURLToPath(new URL("../../", import.meta.url));
/** The scripts that build the image. */
const hardware = join(top, "hardware", "image");

/** Returns the cached image, or builds it. @throws {BenchFailure} if it cannot be built */
export async function findBaseImage(log: (line: string) => void): Promise<BaseImage> {
  const folder = join(top, "node_modules", ".cache", "adrift", "image");
  mkdirSync(folder, { recursive: true });
  const image = join(folder, `board-${fingerprint(hardware)}.img`);
  if (!existsSync(image)) {
    log("Building the image from Debian's packages: about a minute, 1 GB of disk, once.");
    await make(image, folder);
  }
  const { startBytes: bootBytes } = findBootPartition(firstSectorOf(image), image);
  const take = (name: string): Promise<string> => extract(image, bootBytes, join(folder, name));
  return { path: image, bootBytes, kernel: await take("vmlinuz"), ramdisk: await take("initrd.img") };
}

function firstSectorOf(image: string): Uint8Array {
  const sector = new Uint8Array(512);
  const file = openSync(image, "r");
  try {
    readSync(file, sector);
  } finally {
    closeSync(file);
  }
  return sector;
}

/** A hash of all files that the image is built from, except the board's program, which is copied to each card. */
function fingerprint(folder: string): string {
  const hash = createHash("sha256");
  const files = filesIn(folder).filter((path) => !path.endsWith(".md"));
  for (const path of files) hash.update(path).update(readFileSync(join(folder, path)));
  return hash.digest("hex").slice(0, 16);
}

function filesIn(folder: string, below = ""): readonly string[] {
  const entries = readdirSync(join(folder, below), { withFileTypes: true });
  return entries
    .toSorted((one, other) => (one.name < other.name ? -1 : 1))
    .flatMap((entry) => {
      const path = join(below, entry.name);
      return entry.isDirectory() ? filesIn(folder, path) : [path];
    });
}

async function make(image: string, folder: string): Promise<void> {
  const { board } = await findPrograms();
  const unfinished = `${image}.${process.pid}`;
  try {
    await script(join(hardware, "build", "make.sh"), [unfinished, folder], board);
    for (const old of readdirSync(folder)) if (/^board-.*\.img$/.test(old)) rmSync(join(folder, old));
    renameSync(unfinished, image);
  } finally {
    rmSync(unfinished, { force: true });
  }
}

/** Runs the script, with its messages on standard error. */
async function script(path: string, args: readonly string[], board: string): Promise<void> {
  const child = spawn("sh", [path, ...args], {
    stdio: ["ignore", "ignore", "inherit"],
    env: { ...process.env, ADRIFT_IMAGE_BOARD: board },
  });
  const status = await new Promise<number | null>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", resolve);
  });
  if (status !== 0) throw new BenchFailure("Could not build the card image: see above.");
}

/** Extracts a file from the boot partition, unless it was extracted since the image was built. */
async function extract(image: string, offset: number, file: string): Promise<string> {
  const taken = statSync(file, { throwIfNoEntry: false });
  if (taken !== undefined && taken.mtimeMs > statSync(image).mtimeMs) return file;
  const name = file.slice(file.lastIndexOf("/") + 1);
  await run(["mcopy", "-o", "-n", "-i", `${image}@@${offset}`, `::/${name}`, file]);
  return file;
}
