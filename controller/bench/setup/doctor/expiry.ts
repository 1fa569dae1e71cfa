/** Checks the certificates that boards and brokers use. A renewal in `keys/` does not change those. */

import { once } from "node:events";
import { connect } from "node:tls";
import { secureContextOf } from "../../../../device/mqtt/connection.ts";
import { hostIn, sharedLookup } from "../../../../device/mqtt/host-names.ts";
import type { Keys } from "../../../../device/mqtt/keys.ts";
import { benchCommand } from "../../../base/advice.ts";
import { abortedAfter } from "../../cutters/deadline.ts";
import { type Finding, warning, wrong } from "./finding.ts";

/** How long before its expiry a certificate is reported. */
export const noticeMs: number = 30 * 86_400_000;

const handshakeMsMax = 15_000;

/** @param expiresAtMs `undefined` if unknown */
export function judgeExpiry(
  where: string,
  of: "board" | "broker",
  expiresAtMs: number | undefined,
): readonly Finding[] {
  if (expiresAtMs === undefined || expiresAtMs - Date.now() > noticeMs) return [];
  const day = new Date(expiresAtMs).toISOString().slice(0, 10);
  const install =
    of === "board"
      ? `write its card again, which keeps its data: "${benchCommand("flash", where)} --drive DRIVE --join". For an adopted board, repeat its adoption instead`
      : "copy it to the broker's machine, and restart the broker";
  const cure = `If a finding about the keys asks for it, renew the one in keys/ first. Then ${install}.`;
  if (expiresAtMs < Date.now()) return [wrong(where, `the certificate that it uses expired on ${day}`, cure)];
  return [warning(where, `the certificate that it uses expires on ${day}`, cure)];
}

/** When the certificate that a broker presents expires; `undefined` if it presents no valid one, which its probe reports. */
export async function probeExpiry(url: string, keys: Keys): Promise<number | undefined> {
  const place = { host: hostIn(url), port: Number(new URL(url).port), lookup: sharedLookup };
  const socket = connect({ ...place, secureContext: secureContextOf(keys) });
  try {
    await once(socket, "secureConnect", { signal: abortedAfter(handshakeMsMax) });
    return Date.parse(socket.getPeerCertificate().valid_to);
  } catch {
    return undefined;
  } finally {
    socket.destroy();
  }
}
