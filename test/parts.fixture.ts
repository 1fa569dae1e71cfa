/** Decides whether system tests can use the real parts that they need. */

import { existsSync } from "node:fs";
import { isAbsolute } from "node:path";
import { platform } from "../device/board/platform.ts";

/**
 * Whether tests must be skipped because this computer lacks a part; prints which one. In CI no test is skipped, so it fails
 * there.
 *
 * @param parts names of programs in the `PATH`, absolute paths of files, or `root` for the rights of that user
 */
export function lacks(...parts: readonly string[]): boolean {
  if (process.env["CI"] !== undefined) return false;
  const missing = parts.filter((part) => !has(part));
  if (missing.length > 0) process.stderr.write(`Tests that need ${missing.join(" and ")} are skipped.\n`);
  return missing.length > 0;
}

function has(part: string): boolean {
  if (part === "root") return process.getuid?.() === 0;
  if (isAbsolute(part)) return existsSync(part);
  return platform.findProgram(part) !== null;
}
