/** What is kept about a step between two sessions. A lab's verdict counts only for the code that earned it. */

import { crc32c } from "../../../device/crc32c.ts";
import { encodeUtf8 } from "../../../device/utf8.ts";
import type { EarlierFailure } from "../grade.ts";

/** What a verdict is about. */
export type Subject = {
  /** The checksum of the lab's file; `null` if the program is known to have changed since. */
  readonly code: number | null;
  /** The checksums of the program's other files, by their paths in the lab folder. Only a terminal checks such a program. */
  readonly otherFiles?: Readonly<Record<string, number>>;
  /** The release whose checks gave the verdict. */
  readonly release?: string;
};

/** The subject is missing in a step that is no lab, in loaded work, and in the records of 0.7.0 and earlier. */
export type Progress = { readonly isPassed: boolean; readonly earlier: EarlierFailure | null } & Partial<Subject>;

/** That of a lab which has never been graded. */
export const noProgress: Progress = { isPassed: false, earlier: null };

/** Ignores the kind of line ends, which git and editors change. */
export function checksumOf(source: string | null | undefined): number {
  const bytes = encodeUtf8(source?.replaceAll("\r\n", "\n") ?? "");
  return crc32c(bytes, 0, bytes.length);
}

/** Ties progress without a subject to `source`. Call this before that code is replaced. */
export function tiedTo(source: string | null | undefined, progress: Progress): Progress {
  return progress.code === undefined ? { ...progress, code: checksumOf(source) } : progress;
}

/** Whether a step has passed with the code that it has now. */
export function hasPassedWith(source: string | null | undefined, { isPassed, code }: Progress = noProgress): boolean {
  return isPassed && (code === undefined || code === checksumOf(source));
}
