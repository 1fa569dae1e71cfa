/** The program that boards run, read from its bundle. */

import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { messageOf } from "../../../../device/errors.ts";
import { isTooOld, previousRelease } from "../../../../device/transport/releases.ts";
import { BenchFailure } from "../../../base/bench.ts";

/** A board's program. */
export type Program = ProgramFile & {
  readonly version: string;
  /** The `lua.mjs` that it needs; `null` for a program that has no scripts. */
  readonly lua: ProgramFile | null;
};

/** One bundle. */
export type ProgramFile = {
  readonly text: string;
  /** 64 hexadecimal digits. */
  readonly sha256: string;
};

const versionWithinMs = 15_000;

/** Reads a bundle, and runs it for its version, so that a wrong file never reaches a board. @throws {BenchFailure} */
export async function readProgram(file: string): Promise<Program> {
  const board = await readProgramFile(file);
  const version = await readVersion(file);
  if (isTooOld({ version })) {
    const advice = "To return to it, restore a copy of all data directories from before the upgrade.";
    throw new BenchFailure(
      `${file} is version ${version}, but boards can go back only to ${previousRelease}. ${advice}`,
    );
  }
  const [, needed] = /^\/\/ adrift-needs (\w{64}) {2}lua\.mjs$/m.exec(board.text) ?? [];
  if (needed === undefined) return { ...board, version, lua: null };
  const luaFile = join(dirname(file), "lua.mjs");
  const lua = await readProgramFile(luaFile);
  if (lua.sha256 === needed) return { ...board, version, lua };
  throw new BenchFailure(`${luaFile} does not belong to ${file}. Make both again with "node bundle.mjs".`);
}

async function readProgramFile(file: string): Promise<ProgramFile> {
  const text = await readFile(file, "utf8").catch((error: unknown) => {
    throw new BenchFailure(`${file} cannot be read: ${messageOf(error)}`);
  });
  return { text, sha256: createHash("sha256").update(text).digest("hex") };
}

async function readVersion(file: string): Promise<string> {
  const advice = 'It must be board.mjs as made by "node bundle.mjs", which prints its version with --version.';
  const { stdout } = await promisify(execFile)(process.execPath, [file, "--version"], {
    timeout: versionWithinMs,
    killSignal: "SIGKILL",
  }).catch((error: unknown) => {
    const lines = messageOf(error).trim().split("\n");
    throw new BenchFailure(`${file} is no board's program: ${lines.at(-1) ?? ""}. ${advice}`);
  });
  const version = stdout.trim();
  if (/^[0-9A-Za-z.+-]{1,64}$/.test(version)) return version;
  throw new BenchFailure(`${file} is no board's program: it does not print a version. ${advice}`);
}
