/** `adrift init`: creates a bench's folder with its bench.yaml and keys. Run again, it adds what is missing. */

import { join, relative, resolve } from "node:path";
import { keyFiles } from "../../../device/mqtt/read-keys.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { commandWith } from "../../base/advice.ts";
import { commandText } from "../../base/command-text.ts";
import { adrift } from "../../base/invocation.ts";
import { unwritable } from "../../base/named-files.ts";
import { painter } from "../../base/paint.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { count } from "../../base/words.ts";
import { type BenchFolder, type BenchFolderOptions, createBenchFolder } from "../../bench/keys/bench-folder.ts";
import type { KeyFolderReport } from "../../bench/keys/key-folder.ts";

/** The options of `adrift init`. */
export type InitOptions = BenchFolderOptions & { readonly json?: true };

/** Creates the folder or adds what is missing, and prints its content. */
export async function init(shell: Shell, given: string, options: InitOptions): Promise<ExitStatus> {
  const created = await createBenchFolder(shell.folder, given, options).catch((error: unknown) => {
    throw unwritable(given, error);
  });
  if (options.json === true) printDocument(shell, created);
  else if (options.keys !== undefined) printKeys(shell, created.keys);
  else print(shell, given, created);
  return exitStatus.done;
}

/** A relative path for folders below the current one, otherwise the absolute path. */
function shownAs(folder: string, base: string): string {
  const path = relative(base, folder);
  return path.startsWith("..") ? folder : path;
}

function printDocument({ out }: Shell, { folder, bench, keys }: BenchFolder): void {
  const document = { folder, bench: bench.name, keys };
  out.write(`${JSON.stringify(document, null, 2)}\n`);
}

function print(shell: Shell, given: string, { bench, isNew, keys }: BenchFolder): void {
  const { out, folder: base } = shell;
  const paint = painter(out.isColoured);
  const folder = shownAs(resolve(base, given), base);
  const boards = count(bench.boards.length, "board");
  out.write(`${paint("bold", join(folder, "bench.yaml"))}  ${bench.name}, ${boards}${isNew ? "" : ", unchanged"}\n`);
  out.write(`${paint("bold", join(folder, "keys/"))}\n`);
  printKeys(shell, keys);
  out.write(
    "\nEach private key in keys/ proves an identity: give each machine only its own .pem and .key.pem, and\n" +
      `authority.pem. Never copy authority.key.pem to a board.\n${brokerFiles(bench, folder)}\nNext: ${nextStep(bench, folder)}\n`,
  );
}

function printKeys({ out, err }: Shell, keys: KeyFolderReport): void {
  const parts = [
    { what: "new", names: keys.made },
    { what: "new certificate", names: keys.certified },
    { what: "unchanged", names: keys.kept },
  ];
  for (const { what, names } of parts) if (names.length > 0) out.write(`  ${what}: ${names.join(", ")}\n`);
  if (keys.certified.length > 0) {
    out.write(
      "  Install each new certificate: write that board's card again, adopt it again, or copy the .pem file.\n",
    );
  }
  for (const warning of keys.warnings) err.write(`${warning}\n`);
}

/** The files that a broker's own machine needs. */
function brokerFiles({ brokers }: Bench, folder: string): string {
  return brokers
    .filter(({ name, node }) => name === node)
    .map(({ name }) => {
      const files = Object.values(keyFiles(join(folder, "keys"), name));
      return `If ${name} has its own machine, copy only bench.yaml, ${files.join(", ")} to it.\n`;
    })
    .join("");
}

/** A bench with addresses is a rack, whose boards need cards. Any other bench can run on this machine. */
function nextStep({ boards, brokers }: Bench, folder: string): string {
  const file = join(folder, "bench.yaml");
  const [first] = boards;
  if (first === undefined || [...boards, ...brokers].every(({ address }) => address === null)) {
    return `${adrift} up ${commandText(["--bench", file, "--keys", join(folder, "keys")])}`;
  }
  const hasOnlyBoards = brokers.every(({ name, node }) => name !== node);
  if (hasOnlyBoards && boards.every(({ address }) => address?.endsWith(".local"))) return homeSteps(boards, folder);
  const others = boards.length === 1 ? "" : ", and likewise for each board";
  return `${adrift} flash ${first.name} --bench ${commandText([file])} --image FILE --node ARCHIVE --drive DRIVE${others} (docs/guide/cards.md).`;
}

/** The whole way for boards on a home router, which download Node themselves. */
function homeSteps(boards: Bench["boards"], folder: string): string {
  const bench = folder === "" ? undefined : join(folder, "bench.yaml");
  const logins = boards.map(({ address }) => `USER@${address}`);
  return [
    "write a card for each board, with sudo. FILE is Raspberry Pi OS Lite (64-bit), and lsblk shows the DRIVE.",
    ...boards.map(({ name }) => `  ${commandWith(["flash", name], { bench, image: "FILE", drive: "DRIVE" })}`),
    "Or, if the boards already run, install over SSH:",
    `  ${commandWith(["adopt", ...logins], { bench })}`,
    "Connect the boards to your router by cable, switch them on, and run:",
    `  ${commandWith(["run", "cut-leader"], { bench: bench === undefined ? "rack" : `rack:${bench}` })}`,
  ].join("\n");
}
