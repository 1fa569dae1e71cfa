/** `adrift init`: creates a bench's folder with its bench.yaml and keys. Run again, it adds what is missing. */

import { existsSync, mkdirSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { readTextFileOrNull } from "../../../device/board/text-file.ts";
import { errorCode } from "../../../device/errors.ts";
import { keyFiles } from "../../../device/mqtt/read-keys.ts";
import { type Bench, parseBench } from "../../../hardware/bench.ts";
import { commandWith } from "../../base/advice.ts";
import { commandText } from "../../base/command-text.ts";
import { adrift } from "../../base/invocation.ts";
import { findBench, findBenchHere, unwritable } from "../../base/named-files.ts";
import { painter } from "../../base/paint.ts";
import { defaultBench } from "../../base/ready.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { createFile } from "../../base/whole-file.ts";
import { count } from "../../base/words.ts";
import { defaultKeyName } from "../../bench/keys/client-with-keys.ts";
import { ignorePrivateFolders } from "../../bench/keys/git-ignore.ts";
import { fillKeyFolder, type KeyFolderReport } from "../../bench/keys/key-folder.ts";
import { rosterOf } from "../../bench/keys/roster.ts";

/** The options of `adrift init`. */
export type InitOptions = {
  readonly bench?: string;
  readonly keys?: string;
  readonly client?: readonly string[];
  readonly host?: readonly string[];
  readonly days: number;
  readonly json?: true;
};

/** Creates the folder or adds what is missing, and prints its content. */
export async function init(shell: Shell, given: string, options: InitOptions): Promise<ExitStatus> {
  const folder = resolve(shell.folder, given);
  try {
    mkdirSync(folder, { recursive: true });
    const keysFolder = options.keys === undefined ? join(folder, "keys") : resolve(shell.folder, options.keys);
    const own =
      options.keys === undefined
        ? null
        : findBenchHere(options.bench, options.bench === undefined ? folder : shell.folder);
    const { bench, newText } =
      own === null
        ? openBench(folder, given, options.bench, shell.folder)
        : { bench: parseBench(own.text, own.name), newText: null };
    const isNewFolder = !existsSync(keysFolder);
    const isNew = newText !== null;
    const isTaken = [...bench.boards, ...bench.brokers].some(({ name }) => name === defaultKeyName);
    const clients = options.client ?? (isNew || (isNewFolder && !isTaken) ? [defaultKeyName] : []);
    const subjects = rosterOf(bench, { clients, hosts: options.host ?? [] });
    if (newText !== null) createBenchFile(folder, given, newText);
    if (own === null) ignorePrivateFolders(folder);
    const keys = await fillKeyFolder(keysFolder, {
      authorityName: `authority of ${bench.name}`,
      subjects,
      days: options.days,
      now: new Date(),
    });
    if (own !== null && isNewFolder) createFile(join(keysFolder, ".gitignore"), "*\n", 0o644);
    if (options.json === true) printDocument(shell, folder, bench, { folder: keysFolder, ...keys });
    else if (own !== null) printKeys(shell, keys);
    else print(shell, given, { bench, isNew, keys });
    return exitStatus.done;
  } catch (error) {
    throw unwritable(given, error);
  }
}

function createBenchFile(folder: string, given: string, text: string): void {
  try {
    createFile(join(folder, "bench.yaml"), text, 0o644);
  } catch (error) {
    if (errorCode(error) !== "EEXIST") throw error;
    throw new UserError(`${given}: another command writes there. Run this one again when it has ended.`);
  }
}

/** The bench of an existing bench.yaml; otherwise the requested bench, with the text of the new file. */
function openBench(
  folder: string,
  given: string,
  requested: string | undefined,
  base: string,
): { readonly bench: Bench; readonly newText: string | null } {
  const shown = join(given, "bench.yaml");
  const wanted = requested === undefined ? null : textFor(requested, base);
  const present = readOrNull(join(folder, "bench.yaml"), shown);
  if (present !== null) {
    if (wanted !== null && wanted !== present) {
      throw new UserError(
        `${shown} already describes a bench. Leave out --bench to keep it. For another bench, remove the file or ` +
          "choose another folder.",
      );
    }
    return { bench: parseBench(present, shown), newText: null };
  }
  const newText = wanted ?? textFor(defaultBench, base);
  return { bench: parseBench(newText, requested ?? "bench.yaml"), newText };
}

/** Removes the reference to the JSON schema, whose relative path would be wrong in the new folder. */
function textFor(name: string, base: string): string {
  const { text } = findBench(name, base);
  return text.replace(/^# yaml-language-server:.*\n/, heading);
}

const heading = `# The bench. After a change, run "adrift init" again: it creates missing keys.
#
`;

function readOrNull(path: string, shown: string): string | null {
  try {
    return readTextFileOrNull(path);
  } catch (error) {
    throw unwritable(shown, error);
  }
}

/** A relative path for folders below the current one, otherwise the absolute path. */
function shownAs(folder: string, base: string): string {
  const path = relative(base, folder);
  return path.startsWith("..") ? folder : path;
}

function printDocument({ out }: Shell, folder: string, bench: Bench, keys: KeyFolderReport & { folder: string }): void {
  const document = { folder, bench: bench.name, keys };
  out.write(`${JSON.stringify(document, null, 2)}\n`);
}

type InitResult = { readonly bench: Bench; readonly isNew: boolean; readonly keys: KeyFolderReport };

function print(shell: Shell, given: string, { bench, isNew, keys }: InitResult): void {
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
  return `${adrift} flash ${first.name} --bench ${commandText([file])} --image FILE --node ARCHIVE --drive DRIVE${others} (hardware/README.md, step 3).`;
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
