/** The card image of which each emulated board gets a copy: built on demand, and cached. */

import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join, relative } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { retryWhileBusySync } from "../../../device/board/disk/while-busy.mjs";
import { BenchFailure } from "../../base/bench.ts";
import type { CleanupProcess } from "../../base/child/cleanup-process.ts";
import type { AtEnd } from "../start-cleanly.ts";

/** What the build of an image needs. */
export type ImageSettings = {
  /** The board's program. */
  readonly program: string;
  /** A temporary folder that the cleanup process removes. */
  readonly folder: string;
  readonly cleanup: CleanupProcess;
  readonly atEnd: AtEnd;
  /** Called with each message of the build. */
  readonly log: (line: string) => void;
};

/** The root of the checkout, or the package's `dist/`. */
const top = fileURLToPath(new URL("../../../", import.meta.url));
const isCheckout = import.meta.url.endsWith(".ts");
const sources = join(top, "hardware", "image");

/** Returns the path of the cached image, after building it if necessary. @throws {BenchFailure} if it cannot be built */
export async function findBaseImage(settings: ImageSettings): Promise<string> {
  const cache = join(isCheckout ? join(top, "node_modules") : homedir(), ".cache", "adrift", "image");
  const image = join(cache, `board-${fingerprint(sources)}.img`);
  if (existsSync(image)) return image;
  settings.log(`Building the disk image in ${cache}: a few minutes, once.`);
  mkdirSync(cache, { recursive: true });
  const unfinished = join(cache, `unfinished-${process.pid}`);
  settings.cleanup.remove(unfinished);
  mkdirSync(unfinished, { recursive: true });
  await build(join(unfinished, "adrift.img"), cache, settings);
  for (const old of readdirSync(cache)) if (/^board-.*\.img$/.test(old)) rmSync(join(cache, old));
  retryWhileBusySync(() => renameSync(join(unfinished, "adrift.img"), image));
  return image;
}

/** A hash of all files that the image is built from, except the board's program, which is copied to each card. */
function fingerprint(folder: string): string {
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.endsWith(".md"))
    .map(({ parentPath, name }) => join(parentPath, name));
  const hash = createHash("sha256");
  for (const path of paths.toSorted()) hash.update(relative(folder, path)).update(readFileSync(path));
  return hash.digest("hex").slice(0, 16);
}

async function build(image: string, cache: string, settings: ImageSettings): Promise<void> {
  const { program, folder, cleanup, atEnd, log } = settings;
  // Its own process group, so that one signal ends all its programs.
  const child = spawn("sh", [join(sources, "build", "make.sh"), image, cache], {
    detached: true,
    stdio: ["ignore", "ignore", "pipe"],
    env: { ...process.env, ADRIFT_IMAGE_BOARD: program, TMPDIR: folder },
  });
  const { pid } = child;
  const ended = once(child, "close");
  cleanup.watchChild(child);
  atEnd(async () => {
    // Unlike the cleanup process's SIGKILL, this lets fakeroot end its daemon.
    if (pid !== undefined && child.exitCode === null && child.signalCode === null) process.kill(-pid, "SIGINT");
    await ended;
  });
  createInterface({ input: child.stderr }).on("line", log);
  await ended;
  if (child.exitCode !== 0) throw new BenchFailure("The disk image for the boards could not be built: see above.");
}
