/** What a power cut does to writes that were not flushed. The disks of boards and of users' nodes share these rules. */

import type { Random } from "../../device/random.ts";

/** A disk writes a sector whole or not at all, and the sectors of one flush in any order. */
export const sectorBytes = 512;

/** The writes are all `lost`, end `anywhere`, have `holes` where sectors are missing, or are `whole`. */
export type Tear = "lost" | "anywhere" | "holes" | "whole";

/** Chooses what happens to the unflushed writes of one file. */
export function drawTear(random: Random): Tear {
  return random.pick(["lost", "anywhere", "holes", "whole"] as const);
}

/** Splits the bytes from `start` to `end` at the boundaries of sectors. */
export function* sectorRanges(start: number, end: number): Generator<readonly [start: number, end: number]> {
  for (let from = start; from < end;) {
    const to = Math.min(from - (from % sectorBytes) + sectorBytes, end);
    yield [from, to];
    from = to;
  }
}
