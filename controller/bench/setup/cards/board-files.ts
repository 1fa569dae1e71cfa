/** The files that make a card a board: the folder `adrift`, and files that the system itself reads at its first boot. */

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { NodeArchive } from "../node/node-archive.ts";
import type { BoardCard } from "./board-card.ts";
import type { CardFile } from "./boot-partition.ts";
import { changeSystem } from "./first-boot.ts";
import { type StockSystem, settingFiles, userOf } from "./system.ts";

/** What a card holds. */
export type CardSettings = {
  readonly card: BoardCard;
  /** The bundle, `board.mjs`. */
  readonly program: Uint8Array;
  /** The `lua.mjs` that was bundled with it. */
  readonly lua: Uint8Array;
  /** Node for the board; `null` if the board has Adrift's Node already. */
  readonly node: NodeArchive | null;
  /** Whether the board bootstraps the cluster, with a vote in its first log. */
  readonly bootstraps: boolean;
  /** `null`: no login. */
  readonly ssh: CardSsh | null;
  /** The id of this writing of a card: 32 hexadecimal digits. */
  readonly id: string;
  readonly now: Date;
};

/** The host key, and the texts of the public keys that may log in. */
export type CardSsh = { readonly hostKey: string; readonly authorizedKeys: readonly string[] };

/** The folder on the boot partition with the system's files as they were before each writing. */
export const copiesFolder = "adrift-originals";

const folder = "adrift";
const images = fileURLToPath(new URL("../../../../hardware/image/", import.meta.url));

const systemFiles = [
  "install-first-boot.sh",
  "first-boot.sh",
  "storage.sh",
  "node.sh",
  "adrift-first-boot.service",
  "adrift.service",
  "adrift-back-off.conf",
  "adrift-link.sh",
  "adrift-link.service",
  "network-manager.conf",
  "sshd.conf",
  "sysusers.conf",
  "90-adrift.rules",
  "journald.conf",
  "watchdog.conf",
  "timesyncd.conf",
] as const;
const slowCableFile = "10-adrift-100mbps.link";
const consoleFile = "adrift-console.conf";

/** All files of a board, in the order in which they must be written: the system's own last, because they start the first boot. */
export function boardFiles(stock: StockSystem, settings: CardSettings): readonly CardFile[] {
  const { card, id, ssh } = settings;
  const { texts } = changeSystem(stock, card, id);
  const firstBoot = Object.entries(texts).map(([path, text]) => ({ path, content: Buffer.from(text) }));
  const isOwn = ({ path }: CardFile): boolean => path.startsWith(`${folder}/`);
  const own = [
    ...ownFiles(settings),
    ...(ssh === null ? [] : loginFiles(userOf(stock), ssh)),
    ...firstBoot.filter(isOwn),
  ];
  return [
    ...copiesOf(stock, firstBoot, settings),
    ...own,
    { path: `${folder}/SHA256SUMS`, content: Buffer.from(sumsOf(own)) },
    ...firstBoot.filter((file) => !isOwn(file)),
  ];
}

/**
 * The files for a running system, with paths relative to their folder. None of them sets a name, an address or a host key.
 *
 * @param authorizedKey the controller's public SSH key
 */
export function adoptionFiles(settings: CardSettings, authorizedKey: string): readonly CardFile[] {
  const own = [
    ...ownFiles(settings),
    text("sshd-admin.conf", readFileSync(`${images}sshd-admin.conf`, "utf8")),
    text("authorized_keys", `${authorizedKey} adrift\n`),
  ];
  return [...own, text("SHA256SUMS", sumsOf(own))].map(({ path, content }) => ({
    path: path.slice(folder.length + 1),
    content,
  }));
}

/** The text of the script that installs a board's files on a running system. */
export function readInstaller(): string {
  return ["storage.sh", "node.sh", "adopt.sh", "first-boot.sh"]
    .map((name) => readFileSync(`${images}${name}`, "utf8"))
    .join("\n");
}

/** The text of the shell functions by which the installer checks the storage of a data directory. */
export function readStorageCheck(): string {
  return readFileSync(`${images}storage.sh`, "utf8");
}

/** Each writing has its own folder, so that a second one keeps the copies of the first. */
function copiesOf(
  { files }: StockSystem,
  written: readonly CardFile[],
  { now, id }: CardSettings,
): readonly CardFile[] {
  return settingFiles.flatMap((name) => {
    const content = files[name];
    if (content === undefined || written.every((file) => file.path !== name)) return [];
    return [{ path: `${copiesFolder}/${now.toISOString().slice(0, 10)}-${id.slice(0, 8)}/${name}`, content }];
  });
}

function ownFiles({ card, program, lua, node, bootstraps, id, now }: CardSettings): readonly CardFile[] {
  const names = [...systemFiles, ...(card.isSlow ? [slowCableFile] : []), ...(card.hasConsole ? [consoleFile] : [])];
  return [
    ...names.map((name) => ({ path: `${folder}/${name}`, content: readFileSync(`${images}${name}`) })),
    { path: `${folder}/board.mjs`, content: program },
    { path: `${folder}/lua.mjs`, content: lua },
    text("board.yaml", card.configuration),
    text("name", `${card.board}\n`),
    text("card", `${id}\n`),
    text("flashed-at", `${Math.floor(now.getTime() / 1000)}\n`),
    ...(bootstraps ? [text("founds", `${card.board}\n`)] : []),
    ...(node === null ? [] : [{ path: `${folder}/node.tar.${node.packing}`, content: node.content }]),
    ...card.keys,
  ];
}

function loginFiles(user: string, { hostKey, authorizedKeys }: CardSsh): readonly CardFile[] {
  const lines = authorizedKeys.flatMap((keys) => keys.split(/\r?\n/)).filter((line) => line.trim() !== "");
  return [
    text("user", `${user}\n`),
    text("authorized_keys", `${lines.join("\n")}\n`),
    text("keys/ssh-host.key", hostKey),
  ];
}

function text(path: string, content: string): CardFile {
  return { path: `${folder}/${path}`, content: Buffer.from(content) };
}

/** Checksums in the format of sha256sum, with paths relative to the folder. */
function sumsOf(files: readonly CardFile[]): string {
  return files
    .map(({ path, content }) => {
      const sum = createHash("sha256").update(content).digest("hex");
      return `${sum}  ${path.slice(folder.length + 1)}\n`;
    })
    .join("");
}
