/** `.adrift/up.json`: how commands in the same folder find the bench that `adrift up` runs there. */

import { mkdirSync, readFileSync, rmdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { errorCode, messageOf } from "../../../device/errors.ts";
import { Fields, parseObject } from "../../../device/transport/fields.ts";
import { adrift } from "../../base/invocation.ts";
import { UserError } from "../../base/shell.ts";
import { createFile } from "../../base/whole-file.ts";
import { acceptedReply, askBench, NoBenchError } from "./control-client.ts";
import type { AcceptedReply, ControlRequest } from "./control-protocol.ts";

/** The running process, its brokers and its control socket. */
export type UpFile = {
  readonly format: 1;
  readonly pid: number;
  readonly bench: string;
  readonly cluster: string;
  readonly brokers: readonly { readonly name: string; readonly url: string }[];
  /** The folder of keys, or `null`. */
  readonly keys: string | null;
  /** The path of the bench's control socket. */
  readonly control: string;
  /** The folder of the processes' logs. Missing from older versions. */
  readonly logs?: string;
};

/** The whole file, with the addresses of the boards' ports by protocol. */
export type WrittenUpFile = UpFile & {
  readonly protocols: Readonly<Record<string, readonly { readonly board: string; readonly address: string }[]>>;
};

/** The path of the file for commands in this folder. */
export function upFilePath(folder: string): string {
  return join(folder, ".adrift", "up.json");
}

/** Reads the file of this folder; `null` if there is none. Its process may have died. */
export function readUpFile(folder: string): UpFile | null {
  try {
    return parseUpFile(readFileSync(upFilePath(folder), "utf8"));
  } catch {
    return null;
  }
}

/** The boards' addresses for the clients of a protocol, as `host:port`. Empty if the bench in this folder has none. */
export function readPortAddresses(folder: string, protocol: string): readonly string[] {
  const json = readFileSync(upFilePath(folder), "utf8");
  const boards = new Fields(parseObject(json) ?? {}).object("protocols").objects(protocol, json.length);
  return boards.map((board) => board.text("address", json.length));
}

/** Uses no schema, because zod would take a fifth of the time of `adrift put` to load. */
function parseUpFile(json: string): UpFile | null {
  const fields = new Fields(parseObject(json) ?? {});
  const text = (name: string, of = fields) => of.text(name, json.length);
  const content: UpFile = {
    format: 1,
    pid: fields.whole("pid"),
    bench: text("bench"),
    cluster: text("cluster"),
    brokers: fields
      .objects("brokers", json.length)
      .map((each) => ({ name: text("name", each), url: text("url", each) })),
    keys: fields.isNull("keys") ? null : text("keys"),
    control: text("control"),
    ...(fields.has("logs") && { logs: text("logs") }),
  };
  return fields.whole("format") === content.format && fields.problem === null ? content : null;
}

/**
 * Writes the file, readable only by its owner. Of two benches that start together in a folder, only one can create it.
 * It appears whole, so the other cannot mistake it for the remains of a dead bench.
 *
 * @throws {UserError} if another bench runs in the folder, or the file cannot be written.
 */
export async function writeUpFile(folder: string, content: WrittenUpFile): Promise<void> {
  const path = upFilePath(folder);
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    while (!tryToCreate(path, `${JSON.stringify(content, null, 2)}\n`)) {
      const left = readUpFile(folder);
      await requireNoneRunning(folder);
      // The file is that of a dead bench, unless another one has replaced it meanwhile.
      if (readUpFile(folder)?.control === left?.control) rmSync(path, { force: true });
    }
  } catch (error) {
    if (error instanceof UserError) throw error;
    const cause = messageOf(error);
    throw new UserError(
      `Other commands find the bench by ${path}, which cannot be written (${cause}). Remove what blocks it, or start ` +
        "the bench in a writable folder.",
    );
  }
}

/** Returns false if the file exists. */
function tryToCreate(path: string, text: string): boolean {
  try {
    createFile(path, text, 0o600);
    return true;
  } catch (error) {
    if (errorCode(error) === "EEXIST") return false;
    throw error;
  }
}

/** Removes the file if this process wrote it, and its folder if nothing else is in it. */
export function removeUpFile(folder: string): void {
  if (readUpFile(folder)?.pid !== process.pid) return;
  const path = upFilePath(folder);
  try {
    rmSync(path, { force: true });
    rmdirSync(dirname(path));
  } catch {
    // The folder is not empty, or the file is already gone.
  }
}

/** @throws {UserError} if a bench runs in this folder. */
export async function requireNoneRunning(folder: string): Promise<void> {
  const running = await findRunning(folder);
  if (running === null) return;
  throw new UserError(
    `${running.bench} already runs in ${folder} (process ${running.pid}). Stop it with Ctrl-C, or start this one in another folder.`,
  );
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
export async function askRunning(folder: string, request: ControlRequest): Promise<AcceptedReply> {
  const up = readUpFile(folder);
  if (up === null) throw noBenchError(folder);
  try {
    return acceptedReply(await askBench(up.control, request));
  } catch (error) {
    throw error instanceof NoBenchError ? noBenchError(folder) : error;
  }
}

function noBenchError(folder: string): UserError {
  return new UserError(
    `No bench runs in ${folder}. Start one there with "${adrift} up", or change to the folder of a running one.`,
  );
}
