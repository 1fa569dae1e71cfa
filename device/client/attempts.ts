/** Retry timing: exponential backoff with jitter. */

import type { Random } from "../random.ts";

/** The timing of retries. */
export type AttemptTiming = {
  /** The timeout of the first attempt. It doubles with each further attempt, up to the maximum. */
  readonly attemptTimeoutUs: number;
  readonly attemptTimeoutUsMax: number;
  /** The delay after the first `retry` outcome. It doubles with each further attempt, up to the same maximum. */
  readonly retryDelayUs: number;
};

/** The state of the attempts for one request. */
export type Attempts<Sent> = {
  readonly request: Sent;
  readonly firstAtUs: number;
  latestAtUs: number;
  /** When to send the request again without an answer. */
  nextAtUs: number;
  timeoutUs: number;
  retryDelayUs: number;
  /** Whether a `retry` outcome has already brought the next attempt forward. */
  isEarly: boolean;
};

/** The minimum time between two attempts, even with frequent changes of the leader. */
const pauseUsMin = 20_000;

/** Starts the first attempt now. */
export function firstAttempt<Sent>(
  request: Sent,
  nowUs: number,
  timing: Pick<AttemptTiming, "attemptTimeoutUs" | "retryDelayUs">,
  random: Random,
): Attempts<Sent> {
  const { attemptTimeoutUs: timeoutUs, retryDelayUs } = timing;
  const nextAtUs = nowUs + jittered(timeoutUs, random);
  return { request, firstAtUs: nowUs, latestAtUs: nowUs, nextAtUs, timeoutUs, retryDelayUs, isEarly: false };
}

/** Records another attempt now. */
export function nextAttempt(attempts: Attempts<unknown>, nowUs: number, timing: AttemptTiming, random: Random): void {
  attempts.timeoutUs = Math.min(2 * attempts.timeoutUs, timing.attemptTimeoutUsMax);
  attempts.retryDelayUs = Math.min(2 * attempts.retryDelayUs, timing.attemptTimeoutUsMax);
  attempts.latestAtUs = nowUs;
  attempts.nextAtUs = nowUs + jittered(attempts.timeoutUs, random);
  attempts.isEarly = false;
}

/**
 * Brings the next attempt forward after a `retry` outcome. Only once per attempt, because several boards may answer the
 * same attempt.
 */
export function retryEarly(attempts: Attempts<unknown>, nowUs: number, random: Random): void {
  if (attempts.isEarly) return;
  attempts.isEarly = true;
  attempts.nextAtUs = Math.min(attempts.nextAtUs, nowUs + jittered(attempts.retryDelayUs, random));
}

/**
 * Schedules the next attempt at `atUs`, or as soon after it as allowed, and resets the backoff, because another leader
 * answers now.
 */
export function restartAttempts(attempts: Attempts<unknown>, atUs: number, timing: AttemptTiming): void {
  attempts.timeoutUs = timing.attemptTimeoutUs;
  attempts.retryDelayUs = timing.retryDelayUs;
  attempts.nextAtUs = Math.min(attempts.nextAtUs, Math.max(atUs, attempts.latestAtUs + pauseUsMin));
}

/** Varies a duration by up to a quarter, so that clients that failed together do not retry together. */
function jittered(durationUs: number, random: Random): number {
  const quarterUs = Math.floor(durationUs / 4);
  return random.between(durationUs - quarterUs, durationUs + quarterUs + 1);
}
