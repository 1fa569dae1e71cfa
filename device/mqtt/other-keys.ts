/**
 * Recognizes a server that has the keys of another authority, as after a change of keys that one side has missed.
 *
 * The certificate's signature decides. TLS reports only one error, so an expired certificate or a wrong host name could
 * hide the other authority. Nothing proves the name in such a certificate: use it to report and to refuse, never to trust.
 */

import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { connect, type PeerCertificate } from "node:tls";
import { hostIn, namesResolved, sharedLookup } from "./host-names.ts";
import { commonNameOf } from "./read-keys.ts";

/**
 * The name in a server's certificate, unless this authority has signed it.
 *
 * @param authority its certificate in PEM; `null` if this side has no keys
 */
export function foreignNameIn({ raw }: Partial<PeerCertificate>, authority: string | null): string | null {
  if (raw === undefined) return null;
  try {
    const certificate = new X509Certificate(raw);
    const isOwn = authority !== null && certificate.verify(new X509Certificate(authority).publicKey);
    return isOwn ? null : commonNameOf(certificate);
  } catch {
    // A damaged authority shows nothing about the server's keys.
    return null;
  }
}

/** The same for the broker at a URL, by one handshake that needs no private key. `null` also if it does not answer in time. */
export async function foreignNameAt(url: string, authority: string | null, withinMs: number): Promise<string | null> {
  await namesResolved([url]);
  const place = { host: hostIn(url), port: Number(new URL(url).port || 8883), lookup: sharedLookup };
  const socket = connect({ ...place, ca: authority ?? [], rejectUnauthorized: false });
  // The broker rejects a client without a certificate, which may happen after the handshake.
  socket.on("error", () => undefined);
  try {
    await once(socket, "secureConnect", { signal: AbortSignal.timeout(withinMs) });
    return socket.authorized ? null : foreignNameIn(socket.getPeerCertificate(), authority);
  } catch {
    return null;
  } finally {
    socket.destroy();
  }
}
