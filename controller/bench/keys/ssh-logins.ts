/**
 * The bench's own SSH logins, in `keys/ssh/`, so that commands need nothing from the user's home folder:
 *
 *     controller.key      logs in on every card
 *     BOARD.key           the host key on that board's card
 *     BOARD.known_hosts   its public part, with the card's user as the comment; exists from the first card on
 *
 * An adopted board keeps its own host keys. Its `BOARD.known_hosts` lists them, and its port in a line `# port N`.
 * A line `# uninstalled` says that it no longer has the login.
 */

import { mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { readTextFileOrNull } from "../../../device/board/text-file.ts";
import { errorCode } from "../../../device/errors.ts";
import { controllerName } from "../../../device/transport/topics.ts";
import { UserError } from "../../base/shell.ts";
import { createFile, leaveToOwner, replaceFile } from "../../base/whole-file.ts";
import { createSshKey, parseSshKey, type SshKey } from "./ssh-key.ts";

/** What SSH needs to log in on a board's card. Paths are absolute. */
export type SshLogin = {
  readonly user: string;
  readonly identityFile: string;
  readonly knownHostsFile: string;
  /** The name of the host in that file. */
  readonly alias: string;
  /** That of an adopted board's SSH server. */
  readonly port?: number;
};

/** The controller's account on an adopted board, which `adopt.sh` creates. */
export const adminUser = "adrift-admin";

/** The login on a board's latest card; `null` if no card from this folder has one. @param folder that of `bench.yaml` */
export function findSshLogin(folder: string, board: string): SshLogin | null {
  const knownHostsFile = pathOf(folder, `${board}.known_hosts`);
  const text = readTextFileOrNull(knownHostsFile) ?? "";
  const [, user] = /^\S+ \S+ \S+ ([a-z][a-z-]*)$/m.exec(text) ?? [];
  if (user === undefined) return null;
  const [, port] = /^# port (\d+)$/m.exec(text) ?? [];
  const identityFile = pathOf(folder, `${controllerName}.key`);
  return { user, identityFile, knownHostsFile, alias: board, ...(port !== undefined && { port: Number(port) }) };
}

/** The key of a board or of the controller, which is created if it is missing. @throws {UserError} if its file is damaged */
export function sshKeyOf(folder: string, name: string): SshKey {
  const path = pathOf(folder, `${name}.key`);
  mkdirSync(pathOf(folder), { recursive: true, mode: 0o700 });
  try {
    createFile(path, createSshKey().privateKey, 0o600);
    leaveToOwner(folder, [pathOf(folder), path]);
  } catch (error) {
    if (errorCode(error) !== "EEXIST") throw error;
  }
  const key = parseSshKey(readTextFileOrNull(path) ?? "");
  if (key !== null) return key;
  throw new UserError(`${path} is not an Ed25519 key without a passphrase. Remove it to get a new one.`);
}

/** Records that a board's card has its host key, and this user. */
export function recordSshLogin(folder: string, board: string, user: string): void {
  const path = pathOf(folder, `${board}.known_hosts`);
  replaceFile(path, `${board} ${sshKeyOf(folder, board).publicKey} ${user}\n`, 0o644);
  leaveToOwner(folder, [path]);
}

/** Records the login on an adopted board. @param hostKeys each as its type and its Base64 text */
export function recordAdoptedLogin(folder: string, board: string, hostKeys: readonly string[], port: number): void {
  const path = pathOf(folder, `${board}.known_hosts`);
  const lines = hostKeys.map((key) => `${board} ${key} ${adminUser}\n`);
  replaceFile(path, `${lines.join("")}# port ${port}\n`, 0o644);
  leaveToOwner(folder, [path]);
}

/** Records that an adopted board has lost its login by an uninstallation, until it is adopted again. */
export function recordUninstalled(folder: string, board: string): void {
  const path = pathOf(folder, `${board}.known_hosts`);
  replaceFile(path, `${readTextFileOrNull(path) ?? ""}# uninstalled\n`, 0o644);
  leaveToOwner(folder, [path]);
}

/** Whether `recordUninstalled` was the last record of a board. */
export function isUninstalled(folder: string, board: string): boolean {
  return /^# uninstalled$/m.test(readTextFileOrNull(pathOf(folder, `${board}.known_hosts`)) ?? "");
}

/** The recorded host keys of a board, each as its type and its Base64 text. */
export function recordedHostKeys(folder: string, board: string): readonly string[] {
  const text = readTextFileOrNull(pathOf(folder, `${board}.known_hosts`)) ?? "";
  return Array.from(text.matchAll(/^[^#\s]+ (\S+ \S+)/gm), ([, key = ""]) => key);
}

function pathOf(folder: string, name = ""): string {
  return join(resolve(folder), "keys", "ssh", name);
}
