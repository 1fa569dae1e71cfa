/** Which releases work together in one cluster: see `docs/reference/formats.md`. */

import type { BoardStatus } from "./envelope.ts";

/** The oldest release from which a rolling update works, and to which a board can go back. */
export const previousRelease = "0.7.0";

/** The `formatMax` of that release. */
export const previousFormatMax = 8;

/** Whether a board or a program is of a release before the previous one. One that runs from its sources has no number, and is not. */
export function isTooOld({ version }: Pick<BoardStatus, "version">): boolean {
  return rankOf(version) < rankOf(previousRelease);
}

function rankOf(version: string): number {
  const [, major, minor] = /^(\d+)\.(\d+)\./.exec(version) ?? [];
  return 1_000 * Number(major) + Number(minor);
}
