/**
 * Temporary folders for tests. Vitest runs clean-ups in reverse order, so create a folder before you register the end of the
 * processes and mounts that use it.
 */

import { mkdtempSync, realpathSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, onTestFinished } from "vitest";

/** Creates an empty folder for one test, which must not be concurrent. Also works in `beforeEach`. Removes it after `afterEach`. */
export function temporaryFolder(): string {
  return createFolder(onTestFinished);
}

/** Creates an empty folder for all tests of a file or of a `describe`, and removes it after them. Call it outside of hooks. */
export function useTemporaryFolder(): string {
  return createFolder(afterAll);
}

function createFolder(atEnd: (remove: () => Promise<void>) => void): string {
  // The name is short, because a socket's path has about 100 bytes at most. On macOS, `tmpdir()` contains a link.
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "test-")));
  // A process that was just killed may still write. `rm` lists the folder anew at each retry, which `rmSync` does not.
  atEnd(() => rm(folder, { recursive: true, force: true, maxRetries: 20 }));
  return folder;
}
