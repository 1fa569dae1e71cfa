import type { PeerEnvelope } from "./envelope.ts";
import { encodePeer } from "./peer-codec.ts";

/** A payload between boards as the text that its receiver decodes. */
export function peerText(envelope: PeerEnvelope): string {
  const { text, body = [] } = encodePeer(envelope);
  return text + Array.from(body, (byte) => String.fromCharCode(byte)).join("");
}
