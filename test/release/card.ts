/** Puts a board on a copy of the card image, with the code of `adrift flash`. */

import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import type { BoardCard } from "../../controller/setup/cards/board-card.ts";
import { boardFiles } from "../../controller/setup/cards/board-files.ts";
import { writeFiles } from "../../controller/setup/cards/boot-partition.ts";
import { readSystem } from "../../controller/setup/cards/first-boot.ts";
import type { BoardConfiguration } from "../../device/board/configuration/configuration.ts";
import { formatBoardConfiguration } from "../../device/board/configuration/format-configuration.ts";
import { keyFiles } from "../../device/mqtt/read-keys.ts";

/** What is written on the card. */
export type BoardOnCard = {
  readonly configuration: BoardConfiguration;
  readonly address: string;
  /** The board's program. */
  readonly program: string;
  /** The folder of keys. */
  readonly keys: string;
  /** Whether the board is one of the first members of the cluster; otherwise it asks to join. */
  readonly founds: boolean;
};

/** The paths of the keys on a board. */
export const keysOnBoard = (board: string): BoardConfiguration["keys"] => keyFiles("/etc/adrift/keys", board);

/** Puts a board on the boot partition of our own image, as `adrift flash` does. @throws {UserError} */
export async function putOnCard(path: string, startBytes: number, settings: BoardOnCard): Promise<void> {
  const boot = { name: path, path, startBytes };
  const files = boardFiles(await readSystem(boot), {
    card: boardCard(settings),
    program: readFileSync(settings.program),
    node: null,
    founds: settings.founds,
    sshKey: null,
    id: randomBytes(16).toString("hex"),
    now: new Date(),
  });
  await writeFiles(boot, files);
}

function boardCard({ configuration, address, keys }: BoardOnCard): BoardCard {
  const { board } = configuration;
  const files = Object.values(keyFiles(keys, board));
  return {
    ...{ board, address, hasConsole: false, isSlow: false },
    configuration: formatBoardConfiguration(configuration),
    keys: files.map((path) => ({
      path: `adrift/keys/${path.slice(keys.length + 1)}`,
      content: readFileSync(path),
    })),
  };
}
