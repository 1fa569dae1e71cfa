/** `adrift init`: creates a bench's folder with its bench.yaml and keys. Run again, it adds what is missing. */

import { join, relative, resolve } from "node:path";
import { keyFiles } from "../../../device/mqtt/read-keys.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { adrift } from "../../base/invocation.ts";
import { unwritable } from "../../base/named-files.ts";
import { painter } from "../../base/paint.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { count } from "../../base/words.ts";
import { type BenchFolder, type BenchFolderOptions, createBenchFolder } from "../../bench/keys/bench-folder.ts";
import type { KeyFolderReport } from "../../bench/keys/key-folder.ts";
import { hasAddresses } from "../../bench/running/find-rack.ts";
import { nextStep } from "./next-step.ts";

/** The options of `adrift init`. */
export type InitOptions = BenchFolderOptions & { readonly json?: true };

/** Creates the folder or adds what is missing, and prints its content. */
export async function init(shell: Shell, given: string, options: InitOptions): Promise<ExitStatus> {
  const created = await createBenchFolder(shell.folder, given, options).catch((error: unknown) => {
    throw unwritable(given, error);
  });
  const clients = options.client ?? [];
  if (options.json === true) printDocument(shell, created, clients);
  else if (options.keys !== undefined) printKeys(shell, created.keys);
  else print(shell, given, created, clients);
  return exitStatus.done;
}

/** A relative path for folders below the current one, otherwise the absolute path. */
function shownAs(folder: string, base: string): string {
  const path = relative(base, folder);
  return path.startsWith("..") ? folder : path;
}

function printDocument({ out }: Shell, { folder, bench, keys }: BenchFolder, names: readonly string[]): void {
  const clients = names.map((name) => ({ name, files: Object.values(keyFiles(keys.folder, name)) }));
  const document = { folder, bench: bench.name, keys, clients };
  out.write(`${JSON.stringify(document, null, 2)}\n`);
}

function print(shell: Shell, given: string, created: BenchFolder, clients: readonly string[]): void {
  const { bench, isNew, keys } = created;
  const { out, folder: base } = shell;
  const paint = painter(out.isColoured);
  const folder = shownAs(resolve(base, given), base);
  const boards = count(bench.boards.length, "board");
  out.write(`${paint("bold", join(folder, "bench.yaml"))}  ${bench.name}, ${boards}${isNew ? "" : ", unchanged"}\n`);
  out.write(`${paint("bold", join(folder, "keys/"))}\n`);
  printKeys(shell, keys);
  out.write(
    "\nEach private key in keys/ proves an identity: give each machine only its own .pem and .key.pem, and\n" +
      `authority.pem. Never copy authority.key.pem to a board.\n${brokerFiles(bench, folder)}`,
  );
  const isHandout = clients.length > 0 && hasAddresses(bench);
  if (isHandout) out.write(`\n${handoutText(clients, folder)}\n`);
  // A key for one more client needs nothing on the boards.
  if (!isHandout || keys.made.some((name) => !clients.includes(name)))
    out.write(`\nNext: ${nextStep(created, folder)}\n`);
}

function printKeys({ out, err }: Shell, keys: KeyFolderReport): void {
  const parts = [
    { what: "new", names: keys.made },
    { what: "new certificate", names: keys.certified },
    { what: "unchanged", names: keys.kept },
  ];
  for (const { what, names } of parts) if (names.length > 0) out.write(`  ${what}: ${names.join(", ")}\n`);
  if (keys.certified.length > 0) {
    out.write("  Install each new certificate: adopt that board again, which keeps its data, or copy the .pem file.\n");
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

/** Which files each client of a rack needs, and what to do with them. */
function handoutText(clients: readonly string[], folder: string): string {
  const filesOf = (name: string) => [
    join(folder, "bench.yaml"),
    ...Object.values(keyFiles(join(folder, "keys"), name)),
  ];
  return [
    ...clients.map((name) => `Give ${name} only these files: ${filesOf(name).join(", ")}`),
    "In a folder with that bench.yaml, and the other files in keys/, they can read and write data, and watch the rack:",
    `  ${adrift} status`,
    `  ${adrift} open --bench rack`,
  ].join("\n");
}
