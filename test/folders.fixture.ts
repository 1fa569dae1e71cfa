/**
 * Temporary folders for tests. Vitest runs clean-ups in reverse order, so create a folder before you register the end of the
 * processes and mounts that use it.
 */

import { createHash } from "node:crypto";
import { mkdtempSync, realpathSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, onTestFinished } from "vitest";
import { entriesIn, readBytes } from "../controller/base/file-system.ts";

/** Creates an empty folder for one test, which must not be concurrent. Also works in `beforeEach`. Removes it after `afterEach`. */
export function temporaryFolder(): string {
  return createFolder(onTestFinished);
}

/** Creates an empty folder for all tests of a file or of a `describe`, and removes it after them. Call it outside of hooks. */
export function useTemporaryFolder(): string {
  return createFolder(afterAll);
}

/** By path, a hash that any change of a file or a folder alters, also of its mode, its times or its links. */
export function hashesIn(top: string): Record<string, string> {
  const hashes = [...entriesIn(top)].map(({ path, stats }) => {
    const start = stats.isFile() ? readBytes(path, 0, Math.min(stats.size, 1 << 20)) : "";
    const { size, mode, ino, mtimeMs, ctimeMs } = stats;
    return [path, createHash("sha256").update([size, mode, ino, mtimeMs, ctimeMs].join()).update(start).digest("hex")];
  });
  return Object.fromEntries(hashes);
}

function createFolder(atEnd: (remove: () => Promise<void>) => void): string {
  // The name is short, because a socket's path has about 100 bytes at most. On macOS, `tmpdir()` contains a link.
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "test-")));
  // A process that was just killed may still write. `rm` lists the folder anew at each retry, which `rmSync` does not.
  atEnd(() => rm(folder, { recursive: true, force: true, maxRetries: 20 }));
  return folder;
}
