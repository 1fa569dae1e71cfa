/**
 * DES for SNMP v3 (RFC 3414, section 8), the only cipher of many older switches. Node.js offers DES only with the flag
 * `--openssl-legacy-provider`, but always offers Triple DES, which is DES if its three keys are equal.
 */

import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";
import snmp, { type AuthProtocols } from "net-snmp";

type Engine = { readonly engineID: Buffer };
type Hash = Exclude<AuthProtocols, AuthProtocols.none>;

const blockBytes = 8;

/** Replaces net-snmp's DES in this process. */
export function installDes(): void {
  Object.assign(snmp.Encryption.algorithms[snmp.PrivProtocols.des], { encryptPdu, decryptPdu });
}

function encryptPdu(pdu: Buffer, _cipher: unknown, phrase: string, hash: Hash, engine: Engine) {
  const salt = randomBytes(blockBytes);
  // The receiver ignores the padding.
  const cipher = createCipheriv("des-ede3-cbc", ...keyAndIv(phrase, hash, engine, salt)).setAutoPadding(false);
  const padded = Buffer.concat([pdu], Math.ceil(pdu.length / blockBytes) * blockBytes);
  return { encryptedPdu: Buffer.concat([cipher.update(padded), cipher.final()]), msgPrivacyParameters: salt };
}

function decryptPdu(pdu: Buffer, _cipher: unknown, salt: Buffer, phrase: string, hash: Hash, engine: Engine) {
  const decipher = createDecipheriv("des-ede3-cbc", ...keyAndIv(phrase, hash, engine, salt)).setAutoPadding(false);
  return Buffer.concat([decipher.update(pdu), decipher.final()]);
}

function keyAndIv(phrase: string, hash: Hash, { engineID }: Engine, salt: Buffer): [Uint8Array, Uint8Array] {
  const localized = snmp.Authentication.passwordToKey(hash, phrase, engineID);
  const key = localized.subarray(0, blockBytes);
  const iv = salt.map((byte, at) => byte ^ localized.readUInt8(blockBytes + at));
  return [Buffer.concat([key, key, key]), iv];
}
