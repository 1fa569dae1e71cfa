/**
 * Runs commands over SSH: with the bench's login on a card that has one, otherwise with the user's own keys. The connection
 * stays open for a minute, so that later commands take milliseconds. SSH never prompts: it fails instead.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { lstatSync, mkdirSync } from "node:fs";
import { platform } from "../../../../device/board/platform.ts";
import { localNetworkAdvice, mdnsAdvice, privacyAdvice } from "../../../../device/mqtt/system-advice.ts";
import { printable } from "../../../../device/printable.ts";
import { benchCommand } from "../../../base/advice.ts";
import { commandText } from "../../../base/command-text.ts";
import { patient, slowAdvice } from "../../../base/patience.ts";
import { adminUser, type SshLogin } from "../../keys/ssh-logins.ts";
import { CutterFailure } from "../cutter.ts";
import type { CommandResult, HostPlace } from "../cutter-context.ts";
import { quoted } from "./quoted.ts";
import { routeTo } from "./ssh-route.ts";

type SshPlace = Extract<HostPlace, { readonly kind: "ssh" }>;

/** The local command line that runs a command on that machine. */
export function commandOverSsh(place: SshPlace, command: readonly string[]): readonly string[] {
  return ["ssh", ...options(), ...destination(place), quoted(command)];
}

/** The same for a command that must outlast cuts. Its connection is its own and sends nothing while idle, so no cut ends it. */
export function sessionOverSsh(place: SshPlace, command: readonly string[]): readonly string[] {
  const silent = ["ServerAliveInterval=0", "TCPKeepAlive=no", "ControlPath=none"].flatMap((option) => ["-o", option]);
  // Of two values for an option, SSH takes the first.
  return ["ssh", ...silent, ...options(), ...destination(place), quoted(command)];
}

/** Closes the connection that stays open between commands. */
export async function closeSsh(place: SshPlace): Promise<void> {
  const child = spawn("ssh", ["-O", "exit", ...options(), ...destination(place)], { stdio: "ignore" });
  await once(child, "close").catch(() => undefined);
}

/** Why SSH itself failed, and what to do; `null` if SSH worked. */
export function explainSsh({ status, err }: CommandResult, place: SshPlace): string | null {
  if (status !== sshFailed) return null;
  const lastLine = err.trim().split("\n").at(-1) ?? "";
  const known = [...(place.login === undefined ? [] : reasonsOnCards), ...reasons].find(([pattern]) =>
    pattern.test(err),
  );
  const login = `"ssh ${commandText(destination(place))}"`;
  if (known === undefined) return `SSH failed (${lastLine}). Try ${login}.`;
  return `${mdnsAdvice(err) ?? known[1](login, place)}${localNetworkAdvice(err)} (SSH: ${lastLine})`;
}

/** The client's status if SSH itself fails. */
const sshFailed = 255;

type Reason = readonly [RegExp, (login: string, place: SshPlace) => string];

const newCard = (): string =>
  `Write its card again, which keeps its data: "${benchCommand("flash", "BOARD")} --drive DRIVE --join".`;

const newLogin = ({ host, login }: SshPlace): string =>
  login?.user === adminUser
    ? `Adopt it again, which keeps its data: "${benchCommand("adopt", `USER@${host}`)}".`
    : newCard();

const reasonsOnCards: readonly Reason[] = [
  [
    /UNPROTECTED PRIVATE KEY/,
    (_, { login }) =>
      `Others may read keys/ssh/controller.key, so SSH ignores it. ${privacyAdvice(login?.identityFile ?? "")}`,
  ],
  [
    /Host key verification failed/,
    (_, place) => `It does not run the latest card that was written for it. ${newLogin(place)}`,
  ],
  [/Permission denied/, (_, place) => `Its card does not accept keys/ssh/controller.key. ${newLogin(place)}`],
];

const reasons: readonly Reason[] = [
  [
    /REMOTE HOST IDENTIFICATION HAS CHANGED/,
    (login, { host }) =>
      `The host key has changed: the card was rewritten, or this is another machine. Remove the old key with "ssh-keygen -R ${commandText([host])}", then try ${login}.`,
  ],
  [
    /Host key verification failed/,
    (login) => `SSH does not know this host's key yet. Log in once with ${login} and accept it.`,
  ],
  [
    /Permission denied/,
    (login) =>
      `SSH rejects this user or key. Is it a board? ${newCard()} ` +
      `Otherwise set "User" in ~/.ssh/config, and install your key with ssh-copy-id, so that ${login} does not ask for a password.`,
  ],
  [
    /Too many authentication failures/,
    () =>
      'SSH has offered too many keys. In ~/.ssh/config, give this host one "IdentityFile" and "IdentitiesOnly yes".',
  ],
  [/Could not resolve/, () => "Its name cannot be resolved. Write its IP address in the bench's file."],
  [/No route to host|Network is unreachable/, () => "It is unreachable. Is it switched on, and its cable whole?"],
  [
    /Connection refused/,
    () => "It is reachable, but no SSH server listens. Start one there: systemctl enable --now ssh",
  ],
  [/timed out|Timeout/i, () => `It does not answer. Is it switched on, and its cable whole? ${slowAdvice()}`],
];

/** Undoes settings for interactive logins, which would refuse a command, change its input or output, or hide errors. */
export const forCommands: readonly string[] = [
  "RemoteCommand=none",
  "RequestTTY=no",
  "PermitLocalCommand=no",
  "ClearAllForwardings=yes",
  "ForwardAgent=no",
  "ForwardX11=no",
  "LogLevel=INFO",
].flatMap((option) => ["-o", option]);

function options(): readonly string[] {
  return [
    ...forCommands,
    ...["-o", "BatchMode=yes", "-o", `ConnectTimeout=${patient(3)}`],
    ...["-o", "ServerAliveInterval=1", "-o", `ServerAliveCountMax=${patient(3)}`],
    ...sharingOptions(),
  ];
}

function destination({ host, user, login }: SshPlace): readonly string[] {
  const name = user ?? login?.user;
  const ofLogin = login === undefined ? [] : ["-F", "none", ...loginOptions(login, host)];
  return [...ofLogin, ...(name === undefined ? [] : ["-l", name]), "--", host];
}

/** With these, SSH accepts only the card's host key, and neither reads nor changes the user's known hosts. */
function loginOptions({ identityFile, knownHostsFile, alias, port }: SshLogin, host: string): readonly string[] {
  if (!isLiteral(identityFile))
    throw new CutterFailure(`SSH cannot use the path ${printable(identityFile)}. Rename the bench's folder.`);
  return [
    `IdentityFile=${literal(identityFile)}`,
    "IdentitiesOnly=yes",
    "IdentityAgent=none",
    `UserKnownHostsFile=${literal(knownHostsFile)}`,
    `HostKeyAlias=${alias}`,
    "StrictHostKeyChecking=yes",
    "CheckHostIP=no",
    "UpdateHostKeys=no",
    ...routeTo(host),
    ...(port === undefined ? [] : [`Port=${port}`]),
  ].flatMap((option) => ["-o", option]);
}

/** SSH would expand a variable in a path, and has no escape for it or for a line break. */
function isLiteral(path: string): boolean {
  return !/\$\{|\p{Cc}/u.test(path);
}

/** SSH parses an option like a line of its configuration, and then expands tokens that begin with %. */
function literal(path: string, token = ""): string {
  return `"${path.replaceAll(/["\\]/g, "\\$&").replaceAll("%", "%%")}${token}"`;
}

/** The options with which all processes of this user share one connection to each machine. */
function sharingOptions(): readonly string[] {
  const folder = platform.sshSocketFolder;
  if (folder === null || !isLiteral(folder)) return [];
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const found = lstatSync(folder);
  if (found.isDirectory() && platform.isOwn(found) && !platform.isOpenToOthers(found)) {
    return ["-o", "ControlMaster=auto", "-o", "ControlPersist=60", "-o", `ControlPath=${literal(folder, "/%C")}`];
  }
  throw new CutterFailure(
    `${folder} must be a folder that only you have access to. Remove it, and it will be created again.`,
  );
}
