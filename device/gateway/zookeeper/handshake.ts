/** The first frames of a connection: a client gets a new session, or resumes its previous one. */

import type { AppliedStep, Identity, Step } from "../../machine/tree/index.ts";
import type { RecordWriter } from "./records.ts";
import type { ConnectRequest } from "./request.ts";
import { writeConnected } from "./response.ts";
import type { GatewayLimits } from "./settings.ts";

/** A client's request for a session, and the log step that opens or moves it. */
export type Handshake = {
  readonly request: ConnectRequest;
  readonly step: Step;
  readonly timeoutMs: number;
  /** 32 hexadecimal digits. */
  readonly password: string;
};

/** Creates the step for a client's first frame. `createPassword` is used for a new session. */
export function handshakeOf(
  request: ConnectRequest,
  address: string,
  { sessionTimeoutMsMin, sessionTimeoutMsMax }: GatewayLimits,
  createPassword: () => string,
): Handshake {
  const { session } = request;
  const timeoutMs = Math.min(Math.max(request.timeoutMs, sessionTimeoutMsMin), sessionTimeoutMsMax);
  const password = session === 0 ? createPassword() : request.password.toHex();
  const identities: readonly Identity[] = [["ip", address]];
  const step: Step =
    session === 0
      ? { op: "open", timeoutMs, password, identities }
      : { op: "move", session, timeoutMs, password, identities };
  return { request, step, timeoutMs, password };
}

/** Writes the response when the step was applied. Returns whether the client has a session now. */
export function writeHandshake(output: RecordWriter, handshake: Handshake, { result, session }: AppliedStep): boolean {
  const { request, timeoutMs, password } = handshake;
  const { hasReadOnly } = request;
  if ("error" in result) {
    writeConnected(output, { timeoutMs: 0, session: 0, password: new Uint8Array(16), hasReadOnly });
    return false;
  }
  writeConnected(output, { timeoutMs, session, password: Uint8Array.fromHex(password), hasReadOnly });
  return true;
}
