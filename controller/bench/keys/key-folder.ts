/**
 * Creates a folder of keys, and later adds missing ones. An existing private key is never overwritten, since its owner could
 * no longer prove its name. A certificate is replaced, for the same key, if it lacks an address of its owner.
 *
 * A private key is written before its certificate, so a crash leaves at worst a key without a certificate, which the next call
 * creates. A certificate is renewed in the same way: remove the `.pem`, keep the `.key.pem`.
 */

import { X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { isIP } from "node:net";
import { platform } from "../../../device/board/platform.ts";
import { readTextFileOrNull } from "../../../device/board/text-file.ts";
import { errorCode } from "../../../device/errors.ts";
import { commonNameOf, keyFiles } from "../../../device/mqtt/read-keys.ts";
import { privacyAdvice } from "../../../device/mqtt/system-advice.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { UserError } from "../../base/shell.ts";
import { createFile, replaceFile } from "../../base/whole-file.ts";
import {
  type Authority,
  belongTogether,
  certify,
  certifyAuthority,
  generatePrivateKey,
  isCertifiedBy,
  type Subject,
  validityFrom,
} from "./certificates.ts";
import { authorityFile, rosterOf } from "./roster.ts";

/** The keys that the folder must contain. */
export type KeyFolderSettings = {
  /** The common name of the authority. */
  readonly authorityName: string;
  readonly subjects: readonly Subject[];
  /** The validity of new certificates. */
  readonly days: number;
  readonly now: Date;
};

/** What was created and kept, by name. */
export type KeyFolderReport = {
  /** New keys with certificates. */
  readonly made: readonly string[];
  /** New certificates for existing keys. */
  readonly certified: readonly string[];
  readonly kept: readonly string[];
  /** Problems that the user should know, in sentences. */
  readonly warnings: readonly string[];
};

const folderMode = 0o700;
const fileMode = 0o600;

type StoredKeys = { readonly certificate: string | null; readonly privateKey: string | null };

/**
 * Creates the missing keys and certificates of the authority and of each subject.
 *
 * @throws UserError if existing files do not match, or the folder cannot be read or written.
 */
export async function fillKeyFolder(folder: string, settings: KeyFolderSettings): Promise<KeyFolderReport> {
  const report: Report = { made: [], certified: [], kept: [], warnings: [] };
  try {
    mkdirSync(folder, { recursive: true, mode: folderMode });
    const authority = await openAuthority(folder, settings, report);
    const subjects = [...settings.subjects, ...clientsToRenew(folder, settings.subjects)];
    for (const subject of subjects) await addSubject(folder, subject, authority, settings, report);
  } catch (error) {
    throw explained(error, folder);
  }
  return report;
}

/** Creates the keys of a bench that exists only for one run. @param hosts further addresses of its machines */
export async function createRunKeys(folder: string, bench: Bench, hosts: readonly string[]): Promise<void> {
  const subjects = rosterOf(bench, { clients: [], hosts });
  await fillKeyFolder(folder, { authorityName: `${bench.name} authority`, subjects, days: 2, now: new Date() });
}

/** The subjects of the certificates in a folder, which may be missing, with the addresses for which each is valid. */
export function subjectsIn(folder: string): readonly Subject[] {
  const names = existsSync(folder) ? readdirSync(folder).flatMap((file) => /^(.+)\.pem$/.exec(file)?.[1] ?? []) : [];
  return names.flatMap((name) => {
    const certificate = certificateOrNull(readTextFileOrNull(keyFiles(folder, name).certificate) ?? "");
    if (certificate === null || certificate.ca || commonNameOf(certificate) !== name) return [];
    const places = otherPlacesOf(certificate, { name, servesAt: null });
    return [{ name, servesAt: places.length === 0 ? null : places }];
  });
}

/** The certificate in a PEM text; `null` if it has none. */
export function certificateOrNull(text: string): X509Certificate | null {
  try {
    return new X509Certificate(text);
  } catch {
    return null;
  }
}

/** The clients whose certificate was removed for renewal. No bench lists them. */
function clientsToRenew(folder: string, listed: readonly Subject[]): readonly Subject[] {
  const files = readdirSync(folder);
  return files
    .flatMap((file) => /^(\w[\w.-]*)\.key\.pem$/.exec(file)?.[1] ?? [])
    .filter((name) => !files.includes(`${name}.pem`) && listed.every((subject) => subject.name !== name))
    .map((name) => ({ name, servesAt: null }));
}

type Report = { [Part in keyof KeyFolderReport]: string[] };

async function openAuthority(
  folder: string,
  { authorityName, now }: KeyFolderSettings,
  report: Report,
): Promise<Authority> {
  const files = keyFiles(folder, authorityFile);
  const stored = read(folder, authorityFile);
  if (stored.certificate !== null && stored.privateKey !== null) {
    const certificate = parseCertificate(stored.certificate, files.certificate);
    if (!certificate.ca)
      throw new UserError(`${files.certificate} is not an authority's certificate: use another folder.`);
    checkPair(certificate, stored.privateKey, folder, authorityFile);
    warnIfStale(certificate, authorityFile, now, report);
    warnIfOpen(files.privateKey, report);
    report.kept.push(authorityFile);
    return { certificate: stored.certificate, privateKey: stored.privateKey };
  }
  rejectCertificateAlone(stored, folder, authorityFile);
  const privateKey = stored.privateKey ?? makeKey(files.privateKey);
  const certificate = await certifyAuthority(authorityName, privateKey, now);
  createFile(files.certificate, certificate, fileMode);
  (stored.privateKey === null ? report.made : report.certified).push(authorityFile);
  return { certificate, privateKey };
}

async function addSubject(
  folder: string,
  subject: Subject,
  authority: Authority,
  { days, now }: KeyFolderSettings,
  report: Report,
): Promise<void> {
  const { name } = subject;
  const files = keyFiles(folder, name);
  const stored = read(folder, name);
  if (stored.certificate !== null && stored.privateKey !== null) {
    const certificate = parseCertificate(stored.certificate, files.certificate);
    checkPair(certificate, stored.privateKey, folder, name);
    if (commonNameOf(certificate) !== name || !isCertifiedBy(certificate, new X509Certificate(authority.certificate))) {
      throw new UserError(
        `${files.certificate} does not certify "${name}" by the authority of this folder. ` +
          "Remove it and its key, or use another folder.",
      );
    }
    warnIfOpen(files.privateKey, report);
    if (isValidFor(certificate, subject)) {
      warnIfStale(certificate, name, now, report);
      report.kept.push(name);
      return;
    }
    const servesAt = [...(subject.servesAt ?? []), ...otherPlacesOf(certificate, subject)];
    const text = await certify(authority, { name, servesAt }, stored.privateKey, validityFrom(now, days));
    replaceFile(files.certificate, text, fileMode);
    report.certified.push(name);
    return;
  }
  rejectCertificateAlone(stored, folder, name);
  const privateKey = stored.privateKey ?? makeKey(files.privateKey);
  createFile(files.certificate, await certify(authority, subject, privateKey, validityFrom(now, days)), fileMode);
  (stored.privateKey === null ? report.made : report.certified).push(name);
}

function makeKey(path: string): string {
  const privateKey = generatePrivateKey();
  createFile(path, privateKey, fileMode);
  return privateKey;
}

function read(folder: string, name: string): StoredKeys {
  const files = keyFiles(folder, name);
  return { certificate: readTextFileOrNull(files.certificate), privateKey: readTextFileOrNull(files.privateKey) };
}

function parseCertificate(text: string, path: string): X509Certificate {
  const certificate = certificateOrNull(text);
  if (certificate !== null) return certificate;
  throw new UserError(`${path} is not a readable certificate: remove it, and a new one is created.`);
}

function checkPair(certificate: X509Certificate, privateKey: string, folder: string, name: string): void {
  const files = keyFiles(folder, name);
  let fits = false;
  try {
    fits = belongTogether(certificate, privateKey);
  } catch {
    throw new UserError(`${files.privateKey} is not a readable private key: restore the right file.`);
  }
  if (!fits) throw new UserError(`${files.certificate} does not belong to ${files.privateKey}: restore the right one.`);
}

function rejectCertificateAlone(stored: StoredKeys, folder: string, name: string): void {
  if (stored.certificate === null) return;
  const { certificate, privateKey } = keyFiles(folder, name);
  throw new UserError(
    `${certificate} exists without ${privateKey}. Restore the key; or, to give "${name}" a new key, remove the ` +
      "certificate.",
  );
}

const staleDays = 30;

function warnIfStale(certificate: X509Certificate, name: string, now: Date, { warnings }: Report): void {
  const end = new Date(certificate.validTo);
  if (end.getTime() - now.getTime() > staleDays * 86_400_000) return;
  const verb = end.getTime() < now.getTime() ? "expired" : "expires";
  const cure =
    name === authorityFile ? "create a new folder of keys." : `remove ${name}.pem and run this again for a new one.`;
  warnings.push(`The certificate of ${name} ${verb} on ${end.toISOString().slice(0, 10)}: ${cure}`);
}

/** Whether a certificate includes all addresses of its owner. */
function isValidFor(certificate: X509Certificate, { servesAt }: Pick<Subject, "servesAt">): boolean {
  return (servesAt ?? []).every(
    (place) => (isIP(place) === 0 ? certificate.checkHost(place) : certificate.checkIP(place)) !== undefined,
  );
}

/** Further addresses in a certificate, which an earlier command added with `--host`. */
function otherPlacesOf(certificate: X509Certificate, { servesAt }: Subject): readonly string[] {
  const requested = new Set((servesAt ?? []).map(canonical));
  return (certificate.subjectAltName ?? "").split(", ").flatMap((entry) => {
    const [, place] = /^(?:DNS|IP Address):([A-Za-z0-9.:-]+)$/.exec(entry) ?? [];
    return place === undefined || requested.has(canonical(place)) ? [] : [place];
  });
}

/** An IPv6 address can be written in several ways. */
function canonical(place: string): string {
  return isIP(place) === 6 ? new URL(`http://[${place}]`).hostname : place.toLowerCase();
}

function warnIfOpen(path: string, { warnings }: Report): void {
  if (!platform.isOpenToOthers(statSync(path))) return;
  warnings.push(`Other users can read ${path}. ${privacyAdvice(path)}`);
}

function explained(error: unknown, folder: string): unknown {
  switch (errorCode(error)) {
    case "EACCES":
    case "EROFS":
      return new UserError(`${folder}: no permission to write. Use another folder, or change its permissions.`);
    case "ENOTDIR":
    case "EISDIR":
      return new UserError(`${folder}: a file or folder blocks the name of another: ${String(error)}.`);
    case "EEXIST":
      return new UserError(`${folder}: the name is taken, or another command writes there: ${String(error)}.`);
    case "EPERM":
      return new UserError(
        `${folder}: its file system does not support links or permissions, which keys need. Use another folder.`,
      );
    case "ENOSPC":
      return new UserError(`${folder}: the disk is full. Free some space and run this again.`);
    default:
      return error;
  }
}
