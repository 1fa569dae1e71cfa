/** The algorithms of an SNMP v3 user. The protocol cannot negotiate them, so they are found by trying. */

import { setTimeout as sleep } from "node:timers/promises";
import snmp, { type User } from "net-snmp";
import type { SwitchManagement } from "../../../../hardware/bench.ts";
import { CutterFailure } from "../cutter.ts";
import { installDes } from "./snmp-des.ts";
import { type SnmpCause, SnmpFailure } from "./snmp-failure.ts";
import type { Secrets } from "./switch-password.ts";

/** A hash and a cipher, named as in the bench's file. */
export type Algorithms = {
  readonly authentication: NonNullable<SwitchManagement["authentication"]>;
  readonly privacy: NonNullable<SwitchManagement["privacy"]>;
};

/** Requests that are under way. `answered` resolves with the agent's first message, and never if there is none. */
export type SnmpAttempt<Result = unknown> = { readonly answered: Promise<void>; readonly ended: Promise<Result> };
type StartAttempt = (algorithms: Algorithms, signal: AbortSignal) => SnmpAttempt;

/** In the order in which they are tried. Requests without privacy are sent only if the bench's file asks for that. */
export const hashes = ["sha256", "sha1", "sha512", "md5", "sha384", "sha224"] as const;
export const ciphers = ["aes", "des", "aes256", "aes256-cisco"] as const;

/** Most agents ignore what they cannot decrypt. So the next attempt starts after this time, while the last one still waits. */
const nextAttemptAfterMs = 150;

/** The causes that other algorithms may remove. The first is the most specific. */
const mismatches: readonly SnmpCause[] = ["privacy", "ignored", "authentication", "invalid"];

/**
 * Finds the algorithms that the agent accepts, among those that the bench's file allows.
 *
 * @throws {CutterFailure} if there are none. If others work, the message names them.
 */
export async function findAlgorithms(
  { address, user, authentication, privacy }: SwitchManagement,
  start: StartAttempt,
  signal: AbortSignal,
): Promise<Algorithms> {
  const allowed = pairsOf(authentication ? [authentication] : hashes, privacy ? [privacy] : ciphers);
  try {
    return await search(allowed, start, signal);
  } catch (error) {
    if (!isMismatch(error) || (authentication ?? privacy) === undefined) throw error;
    const working = await search(pairsOf(hashes, privacy === "none" ? [privacy] : ciphers), start, signal);
    // The first search may have failed only because datagrams were lost.
    if (allowed.some((pair) => settingsText(pair) === settingsText(working))) return working;
    throw new CutterFailure(
      `The switch at ${address} has other algorithms for the user ${user} than the bench's file names. ` +
        `Write ${settingsText(working)} there.`,
    );
  }
}

/** The algorithms as the bench's file names them. */
export function settingsText({ authentication, privacy }: Algorithms): string {
  return `"authentication: ${authentication}" and "privacy: ${privacy}"`;
}

/** The user as net-snmp needs it. */
export function userWith(name: string, { first, second }: Secrets, { authentication, privacy }: Algorithms): User {
  const { SecurityLevel, AuthProtocols, PrivProtocols } = snmp;
  const authProtocol = AuthProtocols[authentication === "sha1" ? "sha" : authentication];
  const user = { name, level: SecurityLevel.authNoPriv, authProtocol, authKey: first };
  if (privacy === "none") return user;
  if (privacy === "des") installDes();
  // AES-256 needs a longer key than MD5 and SHA-1 give. It is extended by Blumenthal's method, or by Reeder's as at Cisco.
  const { des, aes, aes256b, aes256r } = PrivProtocols;
  const privProtocol = { des, aes, aes256: aes256b, "aes256-cisco": aes256r }[privacy];
  return { ...user, level: SecurityLevel.authPriv, privProtocol, privKey: second ?? first };
}

function pairsOf(
  authentications: readonly Algorithms["authentication"][],
  privacies: readonly Algorithms["privacy"][],
): readonly Algorithms[] {
  return privacies.flatMap((privacy) => authentications.map((authentication) => ({ authentication, privacy })));
}

async function search(pairs: readonly Algorithms[], start: StartAttempt, signal: AbortSignal): Promise<Algorithms> {
  const finished = new AbortController();
  const running = AbortSignal.any([signal, finished.signal]);
  const working: Algorithms[] = [];
  const failed: { readonly pair: Algorithms; readonly error: SnmpFailure }[] = [];
  const attempts: Promise<void>[] = [];

  async function follow(pair: Algorithms, { ended }: SnmpAttempt): Promise<void> {
    try {
      await ended;
      working.push(pair);
    } catch (error) {
      if (isMismatch(error)) return void failed.push({ pair, error });
      // An agent that has answered before is busy, and the other attempts may still succeed.
      if (attempts.length > 1 && error instanceof SnmpFailure && error.reason === "silent") return;
      return finished.abort(error);
    }
    finished.abort();
  }

  for (const pair of pairs) {
    if (running.aborted) break;
    const isHashRejected = failed.some(
      (each) => each.error.reason === "authentication" && each.pair.authentication === pair.authentication,
    );
    if (isHashRejected) continue;
    const attempt = start(pair, running);
    const followed = follow(pair, attempt);
    attempts.push(followed);
    await Promise.race([followed, attempt.answered.then(() => sleep(nextAttemptAfterMs))]);
  }
  await Promise.all(attempts);
  if (working[0] !== undefined) return working[0];
  running.throwIfAborted();
  const [telling] = mismatches.flatMap((reason) => failed.filter(({ error }) => error.reason === reason));
  throw telling?.error ?? new CutterFailure("The switch stopped answering. Try again.");
}

function isMismatch(error: unknown): error is SnmpFailure {
  return error instanceof SnmpFailure && mismatches.includes(error.reason);
}
