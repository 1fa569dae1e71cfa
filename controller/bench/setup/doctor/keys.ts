/** Checks the keys beside a bench: names, file modes and expiry. */

import { X509Certificate } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { platform } from "../../../../device/board/platform.ts";
import { KeysError, keyFiles, readKeys } from "../../../../device/mqtt/read-keys.ts";
import { privacyAdvice } from "../../../../device/mqtt/system-advice.ts";
import { controllerName } from "../../../../device/transport/topics.ts";
import type { Bench } from "../../../../hardware/bench.ts";
import { initCommand } from "../../../base/advice.ts";
import { count } from "../../../base/words.ts";
import { authorityFile, rosterOf } from "../../keys/roster.ts";
import { noticeMs } from "./expiry.ts";
import { type Finding, ok, warning, wrong } from "./finding.ts";

const dayMs = 86_400_000;

/**
 * Checks all keys.
 *
 * @param folder the folder of the keys, which may be missing
 * @param isOpenToOthers whether a broker of the bench has an address that other machines reach
 */
export function checkKeys(
  bench: Bench,
  folder: string,
  { now, isOpenToOthers }: { readonly now: Date; readonly isOpenToOthers: boolean },
): readonly Finding[] {
  if (!existsSync(folder)) return [withoutKeys(folder, isOpenToOthers)];
  const roster = rosterOf(bench, { clients: [], hosts: [] }).map(({ name }) => name);
  const names = [...new Set([...roster, ...namesIn(folder)])];
  const { certificate } = keyFiles(folder, authorityFile);
  if (!isCertificate(certificate)) {
    const what = `${certificate} is missing or not a certificate, and no other key is valid without it`;
    return [wrong(authorityFile, what, "Restore it from the folder in which the keys were made.")];
  }
  const notices = [...names.flatMap((name) => checkName(folder, name, now)), ...checkAuthority(folder, now)];
  if (notices.length > 0) return notices;
  const ends = names.map((name) => endOf(keyFiles(folder, name).certificate)).toSorted();
  return [ok(folder, `${count(names.length, "name")}, valid until ${ends[0] ?? ""} at least`)];
}

function withoutKeys(folder: string, isOpenToOthers: boolean): Finding {
  if (!isOpenToOthers) return ok(folder, "none, and none are needed on this machine alone");
  return warning(
    folder,
    "there are none, so any machine that reaches the brokers can send messages in any name",
    `Make some with "${initCommand(folder)}" (docs/guide/keys.md), unless this network is yours alone.`,
  );
}

/** The names of all keys in the folder. */
function namesIn(folder: string): readonly string[] {
  return readdirSync(folder)
    .filter((file) => file.endsWith(".pem"))
    .map((file) => file.replace(/(\.key)?\.pem$/, ""))
    .filter((name) => name !== authorityFile);
}

function checkName(folder: string, name: string, now: Date): readonly Finding[] {
  const { certificate, privateKey } = keyFiles(folder, name);
  if (![certificate, privateKey].some((file) => existsSync(file))) return [missing(folder, name)];
  try {
    readKeys(folder, name, initCommand(folder));
  } catch (error) {
    if (error instanceof KeysError) return [wrong(name, error.message, null)];
    throw error;
  }
  const cure = `Delete ${certificate}, keep ${privateKey}, run "${initCommand(folder)}", and copy the new one to ${name}.`;
  // A board's clock is never earlier than its card, which is newer than the authority.
  const startMs = startMsOf(certificate);
  if (startMs > startMsOf(keyFiles(folder, authorityFile).certificate) + dayMs) {
    const start = new Date(startMs).toISOString().slice(0, 10);
    return [warning(name, `a board whose clock shows a day before ${start} rejects its certificate`, cure)];
  }
  const end = endOf(certificate);
  if (Date.parse(end) - now.getTime() > noticeMs) return [];
  return [warning(name, `its certificate expires on ${end}`, cure)];
}

function isCertificate(file: string): boolean {
  try {
    return endOf(file) !== "";
  } catch {
    return false;
  }
}

/** A board's keys may exist only on its card. The controller's are needed here. */
function missing(folder: string, name: string): Finding {
  const what = `it has no keys in ${folder}`;
  if (name === controllerName) return wrong(name, what, `"${initCommand(folder)}" makes them.`);
  return warning(name, what, `This is fine if they are on its card. Otherwise "${initCommand(folder)}" makes them.`);
}

/** Checks the authority's certificate and private key. */
function checkAuthority(folder: string, now: Date): readonly Finding[] {
  const { certificate, privateKey } = keyFiles(folder, authorityFile);
  const findings: Finding[] = [];
  const end = endOf(certificate);
  if (Date.parse(end) - now.getTime() <= noticeMs) {
    const cure = "All certificates expire with it. Replace all keys, which keeps the data: see docs/guide/keys.md.";
    findings.push(warning(authorityFile, `its certificate expires on ${end}`, cure));
  }
  if (existsSync(privateKey) && platform.isOpenToOthers(statSync(privateKey))) {
    const what = `other users can read ${privateKey}, and could use it to issue keys for any name`;
    findings.push(wrong(authorityFile, what, privacyAdvice(privateKey)));
  }
  return findings;
}

function startMsOf(file: string): number {
  return Date.parse(new X509Certificate(readFileSync(file, "utf8")).validFrom);
}

/** The day on which a certificate expires. @throws if the file holds no certificate */
function endOf(file: string): string {
  return new Date(new X509Certificate(readFileSync(file, "utf8")).validTo).toISOString().slice(0, 10);
}
