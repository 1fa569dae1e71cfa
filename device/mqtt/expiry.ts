/** When certificates expire. */

import { X509Certificate } from "node:crypto";

/** When the first of these expires, in milliseconds since 1970. @throws if a text is not a certificate in PEM */
export function expiryMsOf(...certificates: readonly string[]): number {
  return Math.min(...certificates.map((text) => Date.parse(new X509Certificate(text).validTo)));
}
