/** Finds out whether a server speaks TLS. Most such servers only close a connection that carries plain HTTP. */

import { once } from "node:events";
import { connect } from "node:tls";
import { errorCode } from "../../../../device/errors.ts";
import type { Body } from "../../../../device/node/message.ts";
import type { Endpoint } from "./adapter-client.ts";
import { limitAnswer } from "./client-limits.ts";
import { resetAnswer } from "./exchange.ts";

/** Only a server that ignores the handshake takes this long. */
const handshakeMsMax = 5_000;

/** Tries one handshake, and only if the server's first answers call for it: a plain server might not survive those bytes. */
export class TlsCheck {
  /** `null` until an answer has decided it, or begun the handshake. */
  #speaksTls: Promise<boolean> | boolean | null = null;

  /** The answer of the server at `endpoint`, or the limit that explains it. */
  async explain(answer: Body, endpoint: Endpoint): Promise<Body> {
    if (isLikeTls(answer)) this.#speaksTls ??= shakeHands(endpoint);
    else if (answer.type === "http") this.#speaksTls ??= false;
    return isLikeTls(answer) && (await this.#speaksTls) ? limitAnswer("tls") : answer;
  }
}

/** Go, nginx and Tomcat refuse in plain HTTP. */
function isLikeTls(answer: Body): boolean {
  return answer === resetAnswer || (answer["status"] === 400 && /\b(?:HTTPS|SSL|TLS)\b/.test(String(answer["body"])));
}

/** The handshake carries no request, so any certificate will do. An alert, as for a missing client certificate, is TLS too. */
async function shakeHands({ authority: _, ...ends }: Endpoint): Promise<boolean> {
  const socket = connect({ ...ends, rejectUnauthorized: false }).on("error", () => undefined);
  try {
    await once(socket, "secureConnect", { signal: AbortSignal.timeout(handshakeMsMax) });
    return true;
  } catch (error) {
    return errorCode(error).includes("_ALERT_");
  } finally {
    socket.destroy();
  }
}
