/** Reads copies of data folders, and chooses among cards. */

import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { type Card, chooseSurvivor } from "../../../device/backup/index.ts";
import { BenchFailure } from "../../base/bench.ts";
import { type Shell, UserError } from "../../base/shell.ts";
import { dataFoldersIn, readCard } from "../../setup/backup/folders.ts";
import { cardText } from "./plan-text.ts";

/** Reads the cards in these data folders, or in the data folders directly inside them. */
export async function readCopies(base: string, paths: readonly string[]): Promise<readonly Card[]> {
  const cards: Card[] = [];
  for (const path of paths) {
    const folder = resolve(base, path);
    if (!existsSync(folder)) throw new UserError(`There is no file or folder ${path}.`);
    const inside = existsSync(join(folder, "log")) ? [""] : dataFoldersIn(folder);
    if (inside.length === 0)
      throw new UserError(`${path} is not a data folder, which has a folder "log", and contains none.`);
    for (const name of inside) cards.push(await readCard(join(path, name), join(folder, name)));
  }
  return cards;
}

/** Prints the cards, and finds the best. @throws {BenchFailure} if there is none, or the operator must choose */
export function choose({ out }: Shell, cards: readonly Card[], from: string | undefined) {
  out.write(`The cards:\n${cards.map(cardText).join("\n")}\n`);
  const named =
    cards.find(({ name }) => name === from) ?? cards.find((card) => card.kind === "used" && card.boot.board === from);
  const survivors = chooseSurvivor(cards, named?.name ?? from);
  if (survivors.kind === "none") {
    throw new BenchFailure(
      `No card${from === undefined ? "" : ` of ${from}`} has a readable log. Keep the cards, and restore a backup.`,
    );
  }
  if (survivors.kind === "ambiguous") {
    throw new BenchFailure("The cards belong to different clusters. Name a board of the right one with --from.");
  }
  const unknown = cards.find(({ kind }) => kind === "refused");
  if (unknown === undefined || from !== undefined) return survivors;
  throw new BenchFailure(
    `${unknown.name} may have later writes. To continue without them, add --from ${survivors.best.boot.board}.`,
  );
}
