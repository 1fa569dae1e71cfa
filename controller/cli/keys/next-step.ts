/** What `adrift init` advises next, by how far the bench is set up. */

import { join } from "node:path";
import type { Bench } from "../../../hardware/bench.ts";
import { commandWith } from "../../base/advice.ts";
import { commandText } from "../../base/command-text.ts";
import { orElse } from "../../base/file-system.ts";
import { adrift } from "../../base/invocation.ts";
import type { BenchFolder } from "../../bench/keys/bench-folder.ts";
import { authorityFile } from "../../bench/keys/roster.ts";
import { findSshLogin } from "../../bench/keys/ssh-logins.ts";
import { hasAddresses } from "../../bench/running/find-rack.ts";
import { readRecord, recordPath } from "../../bench/setup/cards/card-record.ts";

/**
 * A bench with addresses is a rack, whose boards need cards. Any other bench can run on this machine.
 *
 * @param shown the folder, as the user would type it
 */
export function nextStep({ bench, folder, keys }: BenchFolder, shown: string): string {
  const file = join(shown, "bench.yaml");
  if (!hasAddresses(bench)) return `${adrift} up ${commandText(["--bench", file, "--keys", join(shown, "keys")])}`;
  const named = shown === "" ? undefined : file;
  const blank = boardsWithoutCard(bench, folder);
  if (blank.length < bench.boards.length && keys.made.includes(authorityFile))
    return 'give the boards the new keys, as in docs/guide/keys.md, "Revoke a lost or stolen key".';
  const [first] = blank;
  if (first === undefined) return commandWith(["doctor"], { bench: named });
  const hasOnlyBoards = bench.brokers.every(({ name, node }) => name !== node);
  if (hasOnlyBoards && bench.boards.every(({ address }) => address?.endsWith(".local")))
    return homeSteps(bench, blank, named);
  const others = blank.length === 1 ? "" : `, and likewise for ${whichBoards(bench, blank)}`;
  return `${adrift} flash ${first} --bench ${commandText([file])} --image FILE --drive DRIVE${others} (docs/guide/cards.md).`;
}

/** The boards that this folder has neither flashed nor adopted. */
function boardsWithoutCard({ boards }: Bench, folder: string): readonly string[] {
  const written = orElse(() => readRecord(recordPath(folder))?.written, undefined) ?? {};
  return boards.map(({ name }) => name).filter((name) => !(name in written) && findSshLogin(folder, name) === null);
}

function whichBoards({ boards }: Bench, blank: readonly string[]): string {
  return blank.length === boards.length ? "each board" : "each board that has no card";
}

/** The whole way for boards on a home router, which download Node themselves. */
function homeSteps(bench: Bench, blank: readonly string[], file: string | undefined): string {
  const logins = bench.boards.map(({ address }) => `USER@${address}`);
  return [
    `write a card for ${whichBoards(bench, blank)}, with sudo. FILE is Raspberry Pi OS Lite (64-bit), and lsblk shows the DRIVE.`,
    ...blank.map((name) => `  ${commandWith(["flash", name], { bench: file, image: "FILE", drive: "DRIVE" })}`),
    "Or, if the boards already run, install over SSH:",
    `  ${commandWith(["adopt", ...logins], { bench: file })}`,
    "Connect the boards to your router by cable, switch them on, and run:",
    `  ${commandWith(["run", "cut-leader"], { bench: file === undefined ? "rack" : `rack:${file}` })}`,
  ].join("\n");
}
