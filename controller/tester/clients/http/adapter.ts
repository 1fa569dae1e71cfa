/** Runs an HTTP server in real time behind the built-in adapter, which turns the clients' messages into requests. */

import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bundle, ownModule } from "../../../base/child/bundle.ts";
import type { CleanupProcess } from "../../../base/child/cleanup-process.ts";
import { removePath } from "../../../base/file-system.ts";
import type { NodeAddress } from "../../programs/addresses.ts";
import type { ProgramCommand } from "../../programs/command.ts";

/** The name of the adapter's file. Its arguments are the nodes' addresses as JSON, and then the server's command. */
const adapterFile = "http-adapter.cjs";

/** The adapter as one file for a plain `node`. */
export function bundleAdapter(): Promise<string> {
  return bundle({ entryPoints: [ownModule("./adapter-main", import.meta.url)], format: "cjs", banner: {} });
}

/** Calls `work` with a command that runs the server behind the adapter, at these addresses of this machine. */
export async function withAdapter<Result>(
  command: ProgramCommand,
  addresses: readonly NodeAddress[],
  cleanup: CleanupProcess,
  work: (command: ProgramCommand) => Promise<Result>,
): Promise<Result> {
  const text = await bundleAdapter();
  const temporary = mkdtempSync(join(tmpdir(), "adrift-adapter-"));
  cleanup.remove(temporary);
  try {
    const path = join(temporary, adapterFile);
    writeFileSync(path, text);
    return await work({
      ...command,
      file: process.execPath,
      args: [path, JSON.stringify(addresses), command.file, ...command.args],
      wrappers: (command.wrappers ?? 0) + 1,
      ownsOutput: true,
      isAdapter: true,
    });
  } finally {
    removePath(temporary);
  }
}
