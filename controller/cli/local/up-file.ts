/** `.adrift/up.json`: how commands in the same folder find the bench that `adrift up` runs there. */

import { existsSync, mkdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import * as z from "zod/mini";
import { messageOf } from "../../../device/errors.ts";
import { askBench, NoBenchError } from "../../benches/local/control-client.ts";
import type { ControlReply, ControlRequest } from "../../benches/local/control-protocol.ts";
import { UserError } from "../../shell.ts";

const upFile = z.object({
  format: z.literal(1),
  pid: z.int(),
  bench: z.string(),
  cluster: z.string(),
  brokers: z.array(z.object({ name: z.string(), url: z.string() })),
  /** The folder of keys, or `null`. */
  keys: z.nullable(z.string()),
  /** The path of the bench's control socket. */
  control: z.string(),
});

/** The running process, its brokers and its control socket. */
export type UpFile = z.output<typeof upFile>;

/** The path of the file for commands in this folder. */
export function upFilePath(folder: string): string {
  return join(folder, ".adrift", "up.json");
}

/** Reads the file of this folder; `null` if there is none. Its process may have died. */
export function readUpFile(folder: string): UpFile | null {
  const path = upFilePath(folder);
  if (!existsSync(path)) return null;
  try {
    const parsed = upFile.safeParse(JSON.parse(readFileSync(path, "utf8")));
    return parsed.success ? parsed.data : null;
  } catch {
    return null;
  }
}

/** Writes the file, readable only by its owner. @throws {UserError} if that fails. */
export function writeUpFile(folder: string, content: UpFile): void {
  const path = upFilePath(folder);
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeFileSync(path, `${JSON.stringify(content, null, 2)}\n`, { mode: 0o600 });
  } catch (error) {
    const cause = messageOf(error);
    throw new UserError(
      `Other commands find the bench by ${path}, which cannot be written (${cause}). Remove what blocks it, or start ` +
        "the bench in a writable folder.",
    );
  }
}

/** Removes the file, and its folder if nothing else is in it. */
export function removeUpFile(folder: string): void {
  const path = upFilePath(folder);
  try {
    rmSync(path, { force: true });
    rmdirSync(dirname(path));
  } catch {
    // The folder is not empty, or the file is already gone.
  }
}

/** The bench that runs in this folder, confirmed by its answer; `null` if there is none. */
export async function findRunning(folder: string): Promise<UpFile | null> {
  const up = readUpFile(folder);
  if (up === null) return null;
  try {
    await askBench(up.control, { do: "state" });
    return up;
  } catch (error) {
    if (error instanceof NoBenchError) return null;
    throw error;
  }
}

/** Sends a request to the bench that runs in this folder. @throws {UserError} if there is none, or it rejects the request. */
export async function askRunning(
  folder: string,
  request: ControlRequest,
): Promise<Extract<ControlReply, { readonly ok: true }>> {
  const up = readUpFile(folder);
  if (up === null) throw noBenchError(folder);
  try {
    const reply = await askBench(up.control, request);
    if (!reply.ok) throw new UserError(reply.error);
    return reply;
  } catch (error) {
    throw error instanceof NoBenchError ? noBenchError(folder) : error;
  }
}

function noBenchError(folder: string): UserError {
  return new UserError(
    `No bench runs in ${folder}. Start one there with "npx adrift up", or change to the folder of a running one.`,
  );
}
