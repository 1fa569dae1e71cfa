/** Which releases work together in one cluster: see `docs/reference/formats.md`. */

import type { BoardStatus } from "./envelope.ts";

/** The `formatMax` of the previous release, 0.7.0. */
export const previousFormatMax = 8;

/** Whether a board runs a release before the previous one. */
export function isTooOld({ version }: Pick<BoardStatus, "version">): boolean {
  return /^0\.[0-6]\./.test(version);
}
