/**
 * The certificates of a bench. Its authority certifies names only.
 *
 * All keys are ECDSA on P-256: small, fast on a board, and supported by every TLS library. Brokers identify a client by its
 * certificate's common name.
 */

import "./reflect-metadata.ts";
import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  randomBytes,
  webcrypto,
  X509Certificate,
} from "node:crypto";
import { isIP } from "node:net";
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  type Extension,
  KeyUsageFlags,
  KeyUsagesExtension,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509CertificateGenerator,
} from "@peculiar/x509";
import { commonNameOf } from "../../../device/mqtt/read-keys.ts";

/** An authority's certificate and key in PEM. */
export type Authority = { readonly certificate: string; readonly privateKey: string };

/** The owner of a certificate. */
export type Subject = {
  /** The common name. */
  readonly name: string;
  /** The DNS names and IP addresses of a server; `null` for a client. */
  readonly servesAt: readonly string[] | null;
};

/** The period in which a certificate is valid. */
export type Validity = { readonly notBefore: Date; readonly notAfter: Date };

const authorityDays = 3_650;
const dayMs = 86_400_000;

/** A machine without a battery or a time server may be months behind, and must still accept a new certificate. */
const validSince = new Date("2000-01-01T00:00:00Z");

const curve = { name: "ECDSA", namedCurve: "P-256" };
const signature = { name: "ECDSA", hash: "SHA-256" };

/** Creates a private key, as PKCS#8 in PEM. */
export function generatePrivateKey(): string {
  return generateKeyPairSync("ec", {
    namedCurve: "P-256",
    privateKeyEncoding: { type: "pkcs8", format: "pem" },
    publicKeyEncoding: { type: "spki", format: "pem" },
  }).privateKey;
}

/** The validity of a certificate created at `now`. */
export function validityFrom(now: Date, days: number): Validity {
  return {
    notBefore: validSince,
    notAfter: new Date(now.getTime() + days * dayMs),
  };
}

/** Creates the authority's own certificate, valid for ten years. It cannot certify further authorities. */
export async function certifyAuthority(name: string, privateKey: string, now: Date): Promise<string> {
  const keys = await cryptoKeysOf(privateKey);
  const certificate = await X509CertificateGenerator.createSelfSigned(
    {
      ...validityFrom(now, authorityDays),
      serialNumber: randomSerialNumber(),
      name: [{ CN: [name] }],
      keys,
      signingAlgorithm: signature,
      extensions: [
        new BasicConstraintsExtension(true, 0, true),
        new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
        await SubjectKeyIdentifierExtension.create(keys.publicKey, false, webcrypto),
      ],
    },
    webcrypto,
  );
  return pemOf(certificate);
}

/** Creates a certificate for a subject. It expires no later than the authority's own. */
export async function certify(
  authority: Authority,
  subject: Subject,
  privateKey: string,
  { notBefore, notAfter }: Validity,
): Promise<string> {
  const { publicKey } = await cryptoKeysOf(privateKey);
  const issuer = await cryptoKeysOf(authority.privateKey);
  const own = new X509Certificate(authority.certificate);
  const certificate = await X509CertificateGenerator.create(
    {
      notBefore,
      notAfter: new Date(Math.min(notAfter.getTime(), Date.parse(own.validTo))),
      serialNumber: randomSerialNumber(),
      subject: [{ CN: [subject.name] }],
      issuer: [{ CN: [commonNameOf(own)] }],
      publicKey,
      signingKey: issuer.privateKey,
      signingAlgorithm: signature,
      extensions: [
        new BasicConstraintsExtension(false, undefined, true),
        new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
        ...usesOf(subject),
        await SubjectKeyIdentifierExtension.create(publicKey, false, webcrypto),
        await AuthorityKeyIdentifierExtension.create(issuer.publicKey, false, webcrypto),
      ],
    },
    webcrypto,
  );
  return pemOf(certificate);
}

/** Whether a certificate belongs to this private key. */
export function belongTogether(certificate: X509Certificate, privateKey: string): boolean {
  return certificate.checkPrivateKey(createPrivateKey(privateKey));
}

/** Whether this authority signed the certificate. */
export function isCertifiedBy(certificate: X509Certificate, authority: X509Certificate): boolean {
  return certificate.checkIssued(authority) && certificate.verify(authority.publicKey);
}

function usesOf({ servesAt }: Subject): readonly Extension[] {
  if (servesAt === null) return [new ExtendedKeyUsageExtension([ExtendedKeyUsage.clientAuth])];
  const places = servesAt.map((place) => ({
    type: isIP(place) === 0 ? ("dns" as const) : ("ip" as const),
    value: place,
  }));
  return [
    new ExtendedKeyUsageExtension([ExtendedKeyUsage.clientAuth, ExtendedKeyUsage.serverAuth]),
    new SubjectAlternativeNameExtension(places),
  ];
}

/** 16 random bytes, of which the first makes the number positive and fixes its length. */
function randomSerialNumber(): string {
  const bytes = randomBytes(16);
  bytes[0] = ((bytes[0] ?? 0) & 0x3f) | 0x40;
  return bytes.toString("hex");
}

async function cryptoKeysOf(privateKey: string): Promise<webcrypto.CryptoKeyPair> {
  const key = createPrivateKey(privateKey);
  const pkcs8 = key.export({ type: "pkcs8", format: "der" });
  const spki = createPublicKey(privateKey).export({ type: "spki", format: "der" });
  return {
    privateKey: await webcrypto.subtle.importKey("pkcs8", pkcs8, curve, false, ["sign"]),
    publicKey: await webcrypto.subtle.importKey("spki", spki, curve, true, ["verify"]),
  };
}

function pemOf(certificate: { toString(format: "pem"): string }): string {
  return `${certificate.toString("pem").trimEnd()}\n`;
}
