/** Guesses what the commands to backing services have to do with some calls. No verdict depends on it. */

import { appendTo, countLeading } from "../../../../device/lists.ts";
import type { Flight } from "../../../../sim/nodes/nodes.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import { isClient } from "../../clients/clients.ts";
import { spanOf } from "../../verdict/answers.ts";
import { rareWordsOf, wordsOf } from "./rare-words.ts";
import type { ServiceExchange } from "./service-exchanges.ts";

/** `own`: it serves one of the calls, or touches their data. `background`: it serves no request, as in an election. */
export type Relevance = "own" | "background" | "other";

/** The time in which a node works on a request. The history lacks late answers, and the repeats of final reads. */
type Visit = {
  readonly node: string;
  readonly fromUs: number;
  /** `null` if it is never answered. */
  toUs: number | null;
  readonly isOwn: boolean;
  readonly isRead: boolean;
  /** Those of the commands with which the node has reacted. */
  readonly subjects: Set<string>;
};

/** A node that sends a command this soon after a request probably does so for that request. */
const reactionUs = 1_000;
/** How long a request without any answer counts as open. Its node may have crashed. */
const unansweredUs = 1_000_000;
/** How many of a node's latest requests are searched for open ones. */
const openVisitsMax = 32;
/** A word of this form is an id, by which a record can be followed from one service to another. */
const idPattern = /^(?=.*\d).{8,}/;

/**
 * Returns a function that must get the exchanges in order.
 *
 * @param calls Some of `history`.
 */
export function createRater(
  flights: readonly Flight[],
  calls: readonly Call[],
  history: readonly Call[],
): (exchange: ServiceExchange) => Relevance {
  const ownWords = keyWordsOf(calls, history);
  const allWords = keyWordsOf(history, history);
  const visitsAt = Map.groupBy(visitsOf(flights, calls), ({ node }) => node);
  const beginUs = spanOf(calls).fromUs;
  const ownSubjects = new Set<string>();
  return ({ node, atUs, message: { subject } }) => {
    const words = wordsOf({ subject }).flatMap((word) => [word, ...word.split("/")]);
    const hasOwnData = ownSubjects.has(subject) || words.some((word) => ownWords.has(word));
    if (!hasOwnData && words.some((word) => allWords.has(word))) return "other";
    const open = openAt(visitsAt.get(node) ?? [], atUs);
    const causes = open.filter(({ fromUs, subjects }) => atUs - fromUs <= reactionUs || subjects.has(subject));
    for (const { subjects } of causes) subjects.add(subject);
    if (subject !== "" && (causes.length > 0 ? causes : open).some(({ isOwn }) => isOwn)) {
      ownSubjects.add(subject);
      for (const word of words) if (idPattern.test(word)) ownWords.add(word);
      return "own";
    }
    if (hasOwnData && atUs >= beginUs && !causes.some(({ isRead }) => isRead)) return "own";
    return subject !== "" && causes.length > 0 ? "other" : "background";
  };
}

/** The words by which a service may know the data of these requests: the ends of their paths, and their rare values. */
function keyWordsOf(calls: readonly Call[], history: readonly Call[]): Set<string> {
  const requests = calls.map((call) => ({ ...call, answer: null }));
  const ends = calls.flatMap(({ request: { path } }) => wordsOf({ path }));
  return new Set([...ends, ...rareWordsOf(requests, history)].filter(Boolean));
}

/** In the order of their starts. */
function visitsOf(flights: readonly Flight[], calls: readonly Call[]): readonly Visit[] {
  const own = new Set(calls.map(({ client, invokedAtUs }) => `${client} ${invokedAtUs}`));
  const byClient = new Map<string, Visit[]>();
  for (const { by, atUs, arrivedUs, message } of flights) {
    const { dest: node, body } = message;
    const answered = byClient.get(message.dest)?.at(-1);
    if (answered !== undefined) answered.toUs = atUs;
    if (!isClient(by) || arrivedUs === null) continue;
    const isRead = body["method"] === "GET" || body.type === "read";
    appendTo(byClient, by, {
      node,
      fromUs: arrivedUs,
      toUs: null,
      isOwn: own.has(`${by} ${atUs}`),
      isRead,
      subjects: new Set<string>(),
    });
  }
  return [...byClient.values()].flat().sort((one, other) => one.fromUs - other.fromUs);
}

function openAt(visits: readonly Visit[], atUs: number): readonly Visit[] {
  const begun = countLeading(visits, ({ fromUs }) => fromUs <= atUs);
  return visits
    .slice(Math.max(0, begun - openVisitsMax), begun)
    .filter(({ fromUs, toUs }) => atUs <= (toUs ?? fromUs + unansweredUs));
}
