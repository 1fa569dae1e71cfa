/** What Linux guarantees for a connection, in whatever order the steps of its two ends happen. */

/** @import { End } from "./end.fixture.mjs" */

/**
 * @param {End} end Has closed, and so has its peer.
 * @param {End} peer
 * @param {boolean} isAborted Whether a step has destroyed or reset either end.
 * @returns {string[]} The guarantees that this end has seen broken.
 */
export function violations({ events, receivedBytes }, peer, isAborted) {
  const failures = events.filter((event) => /^error: E(?!RR_)/.test(event));
  const afterEnd = events.includes("end") ? events.slice(events.indexOf("end")) : [];
  const isClean = !isAborted && ![...events, ...peer.events].some((event) => /ERR_|EPIPE$/.test(event));
  const guarantees = {
    "bytes arrive once and in order": !events.includes("wrong bytes"),
    "only written bytes arrive": receivedBytes <= peer.sentBytes,
    "nothing arrives after the end": !afterEnd.some((event) => event.startsWith("data")),
    "a socket fails at most once": failures.length <= 1,
    "only a reset breaks a connection": failures.every((event) => /ECONNRESET|EPIPE|ENOTCONN/.test(event)),
    "a read never fails with EPIPE": !failures.includes("error: EPIPE read"),
    "an orderly close has no error": !isClean || failures.length === 0,
    "an orderly close delivers all bytes": !isClean || (receivedBytes === peer.sentBytes && events.includes("end")),
  };
  return Object.keys(guarantees).filter((name) => !guarantees[name]);
}
