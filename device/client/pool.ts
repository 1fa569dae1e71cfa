/**
 * A client with several sessions. The cluster stores a limited number of results per session, so one session cannot
 * have thousands of outstanding calls. The pool has the same interface as a single client.
 *
 * A new session is opened when the existing ones are full. Each session has its own range of request numbers, so a
 * reply's number identifies its session.
 */

import type { Request } from "../transport/protocol.ts";
import { type Client, type ClientOptions, type ClientSetup, createClient, type FinishedCall } from "./client.ts";

/** The size of each session's range of request numbers, larger than any session needs. */
export const requestNumberStride = 1_099_511_627_776;

/** Half of the results that the cluster stores per session, so that one lost reply does not block the rest. */
const outstandingPerSessionMax = 512;
const answersKept = 1_024;

/** Settings of a pool. */
export type ClientPoolSetup = Omit<ClientSetup, "options"> & {
  /** The maximum number of outstanding calls in all sessions. */
  readonly inFlightMax: number;
  /** Overrides of `clientOptions`. */
  readonly options?: Partial<Omit<ClientOptions, "outstandingMax" | "answersKept">>;
};

/** Creates a pool. */
export function createClientPool({ inFlightMax, firstRequest = 1, name, random, options }: ClientPoolSetup): Client {
  const sessions = Math.ceil(inFlightMax / outstandingPerSessionMax);
  const outstandingMax = Math.ceil(inFlightMax / sessions);
  const members: Client[] = [];

  function addMember(): Client {
    const position = members.length;
    const member = createClient({
      name,
      random: random.fork(`session ${position}`),
      firstRequest: firstRequest + position * requestNumberStride,
      options: { ...options, outstandingMax, answersKept },
    });
    members.push(member);
    return member;
  }

  /** Returns the first session below its limit, else a new one, else the one with the fewest calls. */
  function memberForNext(): Client {
    let least: Client | null = null;
    for (const member of members) {
      if (member.load() < outstandingMax) return member;
      if (least === null || member.load() < least.load()) least = member;
    }
    return least === null || members.length < sessions ? addMember() : least;
  }

  return {
    submit(call, nowUs) {
      const member = memberForNext();
      return member.submit(call, nowUs) * sessions + members.indexOf(member);
    },

    receive(reply, nowUs) {
      members[Math.floor((reply.request - firstRequest) / requestNumberStride)]?.receive(reply, nowUs);
    },

    tick(nowUs) {
      for (const member of members) member.tick(nowUs);
    },

    retrySoon(nowUs) {
      for (const member of members) member.retrySoon(nowUs);
    },

    drain() {
      const requests: Request[] = [];
      const repeated: Request[] = [];
      const finished: FinishedCall[] = [];
      for (const [position, member] of members.entries()) {
        const effects = member.drain();
        requests.push(...effects.requests);
        repeated.push(...effects.repeated);
        for (const call of effects.finished) finished.push({ ...call, handle: call.handle * sessions + position });
      }
      return { requests, repeated, finished };
    },

    nextDeadlineUs() {
      const deadlinesUs = members.map((member) => member.nextDeadlineUs() ?? Number.POSITIVE_INFINITY);
      const nextUs = Math.min(...deadlinesUs);
      return nextUs === Number.POSITIVE_INFINITY ? null : nextUs;
    },

    load() {
      return members.reduce((sum, member) => sum + member.load(), 0);
    },
  };
}
