/** Reads the password file of a managed switch. Only its owner may have access to it. */

import { stat } from "node:fs/promises";
import { resolve } from "node:path";
import { platform } from "../../../../device/board/platform.ts";
import { readTextFile, TextFileError } from "../../../../device/board/text-file.ts";
import { messageOf } from "../../../../device/errors.ts";
import { privacyAdvice } from "../../../../device/mqtt/system-advice.ts";
import type { SwitchManagement } from "../../../../hardware/bench.ts";
import { CutterFailure } from "../cutter.ts";

/** The lines of the file: the password or community, and an optional second secret. */
export type Secrets = { readonly file: string; readonly first: string; readonly second: string | null };

/** A password file has one or two lines. */
const sizeBytesMax = 4_096;
/** The mode bits that let the group or other users read or write the file. */
const othersMay = 0o066;

/**
 * Reads the password file.
 *
 * @param folder the folder to which the path is relative
 * @throws {CutterFailure} if it cannot be read, has the wrong number of lines, or other users may read it
 */
export async function readSecrets(management: SwitchManagement, folder: string): Promise<Secrets> {
  const file = resolve(folder, management.passwordFile);
  const { mode, text } = await readSmallFile(file);
  if (platform.isOpenToOthers({ mode: mode & othersMay })) {
    throw new CutterFailure(
      `${file} contains the password of the switch at ${management.address}, and other users of this machine may read or ` +
        `change it. ${privacyAdvice(file)}`,
    );
  }
  const [first = "", second = "", ...more] = text.split(/\r?\n/).map((line) => line.trim());
  if (first === "" || more.some((line) => line !== "")) {
    throw new CutterFailure(
      `${file} must contain ${contents(management)}, but ${first === "" ? "its first line is empty" : "it has more lines"}.`,
    );
  }
  return { file, first, second: second === "" ? null : second };
}

async function readSmallFile(file: string): Promise<{ readonly mode: number; readonly text: string }> {
  try {
    const { mode } = await stat(file);
    return { mode, text: readTextFile(file, sizeBytesMax) };
  } catch (cause) {
    const reason = cause instanceof TextFileError ? cause.reason : `${messageOf(cause)}.`;
    throw new CutterFailure(
      `The password file ${file} cannot be read: ${reason} Its path is relative to the folder of the bench's file.`,
      { cause },
    );
  }
}

function contents({ protocol }: SwitchManagement): string {
  switch (protocol) {
    case "snmp-v2c":
      return "one line with the community";
    case "snmp-v3":
      return "the pass-phrase, and in a second line the pass-phrase for privacy if it differs";
    case "mikrotik":
      return "the password, and in a second line the SHA-256 fingerprint of the switch's certificate if it is self-signed";
    default:
      return protocol satisfies never;
  }
}
