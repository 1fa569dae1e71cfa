/** Finds out which board a card was written for. */

import { type BootPartition, readText } from "./boot-partition.ts";
import { boardNamedIn } from "./boot-settings.ts";

/** The board that a card belongs to, before it is written again. */
export type FormerBoard = {
  readonly name: string;
  /** When the card was written, in seconds since 1970, if it is an initial member's and has never run; otherwise `null`. */
  readonly unusedSinceSeconds: number | null;
};

/** `null` if the boot partition names no board. */
export async function readFormerBoard(boot: BootPartition): Promise<FormerBoard | null> {
  const read = async (name: string): Promise<string> => (await readText(boot, name)).trim();
  const name =
    (await read("adrift/name")) ||
    boardNamedIn(await read("config.txt")) ||
    // Earlier releases left the name only here.
    /\badrift-(\S+)-[0-9a-f]{32}\b/.exec(await read("meta-data"))?.[1];
  if (name === undefined) return null;
  // The first boot removes the keys before it starts the board.
  const isUnused = (await read("adrift/founds")) !== "" && (await read("adrift/keys/authority.pem")) !== "";
  return { name, unusedSinceSeconds: isUnused ? Number(await read("adrift/flashed-at")) : null };
}
