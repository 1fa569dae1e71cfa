/** Reads and validates the keys of one name from a folder of keys. */

import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { errorCode, messageOf } from "../errors.ts";
import type { Keys } from "./keys.ts";
import { privacyAdvice } from "./system-advice.ts";

/** Keys are missing, invalid or readable by other users. The message names the file, the reason and the remedy. */
export class KeysError extends Error {
  override readonly name = "KeysError";
}

/** The paths of a name's keys in a folder. */
export function keyFiles(folder: string, name: string): Readonly<Record<keyof Keys, string>> {
  return {
    authority: join(folder, "authority.pem"),
    certificate: join(folder, `${name}.pem`),
    privateKey: join(folder, `${name}.key.pem`),
  };
}

/**
 * Reads the keys of a board, a broker, the controller or a client.
 *
 * @param init the command that creates these keys, for messages
 * @throws {KeysError} if a file is missing or not in PEM; if a certificate is not valid today, has another name or was
 * issued by another authority; or if the private key belongs to another certificate or is readable by other users.
 */
export function readKeys(folder: string, name: string, init = "adrift init"): Keys {
  const files = keyFiles(folder, name);
  const cure = (obsolete: string | null): string => {
    const isCopy =
      [files.authority, files.certificate].some(existsSync) && !existsSync(keyFiles(folder, "authority").privateKey);
    if (isCopy) return "Copy a valid one from the folder in which the keys were made.";
    return `${obsolete !== null && existsSync(obsolete) ? `Delete ${obsolete}, and run` : "Run"} "${init}" for a new one.`;
  };
  const authority = readText(files.authority, name, cure(null));
  const certificate = readText(files.certificate, name, cure(null));
  const privateKey = readText(files.privateKey, name, cure(files.certificate));
  const now = new Date();

  const issuer = certificateOf(authority, files.authority);
  const own = certificateOf(certificate, files.certificate);
  refuseUnlessValid(issuer, files.authority, now, cure(files.authority));
  refuseUnlessValid(own, files.certificate, now, cure(files.certificate));
  const commonName = commonNameOf(own);
  if (commonName !== name) {
    throw new KeysError(
      `${files.certificate} is the certificate of "${commonName}", not of "${name}". Replace it with the right one.`,
    );
  }
  if (!own.checkIssued(issuer) || !own.verify(issuer.publicKey)) {
    throw new KeysError(
      `${files.certificate} was not issued by ${files.authority}. All keys of a bench come from one authority: ` +
        "take both files from the same folder.",
    );
  }
  if (!own.checkPrivateKey(privateKeyOf(privateKey, files.privateKey))) {
    throw new KeysError(`${files.privateKey} belongs to another certificate than ${files.certificate}.`);
  }
  refuseIfReadableByOthers(files.privateKey);
  return { authority, certificate, privateKey };
}

function readText(file: string, name: string, cure: string): string {
  try {
    const stats = statSync(file);
    if (!stats.isFile() || stats.size > 1 << 20) throw new Error("it is not a regular file of at most 1 MiB.");
    return readFileSync(file, "utf8");
  } catch (error) {
    const code = errorCode(error);
    if (code === "ENOENT") {
      throw new KeysError(`${file} is missing, and "${name}" needs it to authenticate. ${cure}`);
    }
    if (code === "EACCES") {
      throw new KeysError(`${file} is not readable by this user. Run as the user who owns it.`);
    }
    throw new KeysError(`${file} cannot be read: ${messageOf(error)}`);
  }
}

function certificateOf(text: string, file: string): X509Certificate {
  try {
    return new X509Certificate(text);
  } catch {
    throw new KeysError(`${file} is not a certificate in PEM, which starts with -----BEGIN CERTIFICATE-----.`);
  }
}

function privateKeyOf(text: string, file: string): KeyObject {
  try {
    return createPrivateKey(text);
  } catch {
    throw new KeysError(`${file} is not a private key in PEM without a password.`);
  }
}

function refuseUnlessValid(certificate: X509Certificate, file: string, now: Date, cure: string): void {
  const from = new Date(certificate.validFrom);
  const to = new Date(certificate.validTo);
  if (now > to) {
    throw new KeysError(`${file} expired on ${day(to)}. ${cure}`);
  }
  if (now < from) {
    throw new KeysError(
      `${file} is not valid before ${day(from)}, but this machine's clock shows ${day(now)}. Set the clock.`,
    );
  }
}

/** The common name in a certificate's subject, which has one attribute on each line; `""` if there is none. */
export function commonNameOf({ subject }: X509Certificate): string {
  return /^CN=(.*)$/m.exec(subject)?.[1] ?? "";
}

function refuseIfReadableByOthers(file: string): void {
  // Windows does not keep permissions in the file mode.
  if (process.platform === "win32") return;
  const { mode } = statSync(file);
  if ((mode & 0o077) === 0) return;
  const rights = (mode & 0o777).toString(8).padStart(4, "0");
  throw new KeysError(`${file} can be read by other users (${rights}), so it is not secret. ${privacyAdvice(file)}`);
}

function day(date: Date): string {
  return date.toISOString().slice(0, 10);
}
