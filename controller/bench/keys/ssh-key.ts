/** Ed25519 keys in OpenSSH's own formats (its `PROTOCOL.key`), since servers before version 9.6 read no other. */

import { createPublicKey, generateKeyPairSync, randomBytes } from "node:crypto";

/** The texts of `id_ed25519` and of `id_ed25519.pub`, the latter without a comment and a line break. */
export type SshKey = { readonly privateKey: string; readonly publicKey: string };

const type = "ssh-ed25519";
const magic = Buffer.from("openssh-key-v1\0");
/** The header of an unencrypted file with one key. */
const header = Buffer.concat([magic, fields("none", "none", ""), uint32(1)]);
const keyBytes = 32;

/** Creates a key without a passphrase. */
export function createSshKey(): SshKey {
  const { privateKey } = generateKeyPairSync("ed25519");
  const seed = privateKey.export({ type: "pkcs8", format: "der" }).subarray(-keyBytes);
  const point = createPublicKey(privateKey).export({ type: "spki", format: "der" }).subarray(-keyBytes);
  const check = randomBytes(4);
  const secret = Buffer.concat([check, check, fields(type, point, Buffer.concat([seed, point]), "")]);
  const padding = Uint8Array.from({ length: -secret.length & 7 }, (_, at) => at + 1);
  const file = Buffer.concat([header, fields(fields(type, point), Buffer.concat([secret, padding]))]);
  const lines = file.toString("base64").replaceAll(/.{1,70}/g, "$&\n");
  return {
    privateKey: `-----BEGIN OPENSSH PRIVATE KEY-----\n${lines}-----END OPENSSH PRIVATE KEY-----\n`,
    publicKey: `${type} ${fields(type, point).toString("base64")}`,
  };
}

/** Parses a private key's file; `null` unless it has an Ed25519 key without a passphrase. */
export function parseSshKey(privateKey: string): SshKey | null {
  const [, lines = ""] = /^-----BEGIN OPENSSH PRIVATE KEY-----\n([^-]+)-----END/.exec(privateKey) ?? [];
  const file = Buffer.from(lines, "base64");
  const blobBytes = fields(type, Buffer.alloc(keyBytes)).length;
  const start = Buffer.concat([header, uint32(blobBytes)]);
  if (!file.subarray(0, start.length).equals(start)) return null;
  return { privateKey, publicKey: `${type} ${file.toString("base64", start.length, start.length + blobBytes)}` };
}

/** SSH's strings: each value after its length. */
function fields(...values: readonly (string | Buffer)[]): Buffer {
  return Buffer.concat(values.flatMap((value) => [uint32(Buffer.byteLength(value)), Buffer.from(value)]));
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}
