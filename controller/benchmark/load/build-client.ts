/** Builds the load generator that uses a peer's own client. */

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { messageOf } from "../../../device/errors.ts";
import type { CleanupProcess } from "../../base/child/cleanup-process.ts";
import type { CommandLine, NativeClient } from "./load-program.ts";

/** Compiles the load generator. If that fails, the command is `null`, and the note states the consequence. */
export async function buildClient(
  client: NativeClient,
  cleanup: CleanupProcess,
  onStep: (step: string) => void,
): Promise<{ readonly command: CommandLine | null; readonly note: string }> {
  onStep(`compiling a load generator with ${client.name}`);
  const folder = mkdtempSync(join(tmpdir(), "adrift-load-"));
  cleanup.remove(folder);
  try {
    return { command: await client.build(folder), note: `Rates and latencies are measured with ${client.name}.` };
  } catch (error) {
    const sentences = [
      client.fallback,
      `The load generator with ${client.name} could not be compiled (${messageOf(error)}).`,
      `On Debian and Raspberry Pi OS, install what it needs with "apt install ${client.packages}".`,
    ];
    return { command: null, note: sentences.join(" ") };
  }
}
