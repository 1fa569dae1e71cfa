/** Chooses the commands to backing services that explain some calls. These are guesses, on which no verdict depends. */

import { countLeading, groupBy } from "../../../device/lists.ts";
import type { Flight } from "../../../sim/nodes/nodes.ts";
import type { Call, Judged } from "../../check/workloads/calls.ts";
import { endOfWait } from "../../experiment/analysis/machine-stalls.ts";
import type { NodeFault } from "../plan/faults/kinds.ts";
import type { RecordedRun } from "../run/result.ts";
import { spanOf } from "./answers.ts";
import { rareWordsOf, wordsOf } from "./rare-words.ts";
import { kindOf, type ServiceExchange, serviceExchangesOf, withRepeatsFolded } from "./service-exchanges.ts";

/** What is to be explained. */
export type Subject = {
  /** Some of `history`, which is in the order of their starts. */
  readonly calls: readonly Call[];
  readonly history: readonly Call[];
  readonly faults: readonly NodeFault[];
  readonly endUs: number;
};

/** From the most relevant on. `background`: what a node does for no request, such as an election. */
const relevances = ["for a call", "same data", "new background", "background", "for another call"] as const;
type Relevance = (typeof relevances)[number];

const shownMax = { brief: 28, ofBackground: 10, detailed: 400 };
/** Of a flood, only the end is searched. */
const flightsMax = 60_000;
/** A node that sends a command this soon after a request probably does so for that request. */
const reactionUs = 1_000;
/** How many of a node's latest calls may still be open. */
const openCallsMax = 32;

/** Adds the calls without an answer to those of a broken promise, since their commands may have taken effect. */
export function subjectOf({ calls: named, deadEnd }: Judged, { calls: all, faults }: RecordedRun): Subject {
  const history = all.toSorted((one, other) => one.invokedAtUs - other.invokedAtUs);
  const wrong = named[deadEnd?.wrong ?? -1];
  const endUs = named.length === 0 ? Number.MAX_SAFE_INTEGER : spanOf(wrong === undefined ? named : [wrong]).toUs;
  const undecided = deadEnd?.undecided.filter(({ invokedAtUs }) => invokedAtUs <= endUs) ?? [];
  return {
    calls: named.length === 0 ? history.slice(-2) : [...new Set([...named, ...undecided])],
    history,
    faults,
    endUs,
  };
}

/** The exchanges to show, in order. The detailed ones include those for other calls. */
export function serviceTrafficOf(
  flights: readonly Flight[],
  subject: Subject,
  length: "brief" | "detailed",
): readonly ServiceExchange[] {
  const { calls, faults, endUs } = subject;
  const all = serviceExchangesOf(flights.filter(({ atUs }) => atUs <= endUs).slice(-flightsMax));
  if (all.length === 0) return [];
  const faultsUs = faults.flatMap(({ fromUs, toUs }) => [fromUs, toUs]);
  const breaksUs = inOrder([...calls.map(({ invokedAtUs }) => invokedAtUs), ...faultsUs]);
  const relevanceOf = relating(subject);
  const rated = withRepeatsFolded(all, breaksUs).map((exchange) => ({
    exchange,
    rank: relevances.indexOf(relevanceOf(exchange)),
  }));
  const isOfData = (rank: number): boolean => rank <= relevances.indexOf("same data");
  const anchorsUs = inOrder([
    ...breaksUs,
    endUs,
    ...rated.flatMap(({ exchange, rank }) => (isOfData(rank) ? exchange.atUs : [])),
  ]);
  // Of too many commands for the calls, the last ones are shown. Of the others, those nearest to what is shown.
  const ranked = rated
    .map((each) => ({
      ...each,
      farUs: isOfData(each.rank) ? endUs - each.exchange.atUs : distanceUs(anchorsUs, each.exchange.atUs),
    }))
    .sort((one, other) => one.rank - other.rank || one.farUs - other.farUs);
  const others = ranked.filter(({ rank }) => !isOfData(rank) && relevances[rank] !== "for another call");
  const brief = [...ranked.filter(({ rank }) => isOfData(rank)), ...others.slice(0, shownMax.ofBackground)];
  const chosen = (length === "brief" ? brief : ranked).slice(0, shownMax[length]);
  return chosen.map(({ exchange }) => exchange).sort((one, other) => one.atUs - other.atUs);
}

/** The function must get the exchanges in order. */
function relating({ calls, history }: Subject): (exchange: ServiceExchange) => Relevance {
  const [ownWords, allWords] = [calls, history].map((some) =>
    rareWordsOf(
      some.map((call) => ({ ...call, answer: null })),
      history,
    ),
  );
  const callsAt = groupBy(history, ({ node }) => node);
  const beginUs = Math.min(...calls.map(({ invokedAtUs }) => invokedAtUs));
  const seen = new Set<string>();
  return (exchange) => {
    const { node, atUs, message } = exchange;
    const words = wordsOf({ subject: message.subject }).flatMap((word) => [word, ...word.split("/")]);
    const isOwn = words.some((word) => ownWords?.has(word));
    if (!isOwn && words.some((word) => allWords?.has(word))) return "for another call";
    const isOpen = (call: Call): boolean => call.node === node && call.invokedAtUs <= atUs && atUs <= endOfWait(call);
    const atNode = callsAt.get(node) ?? [];
    const begun = countLeading(atNode, ({ invokedAtUs }) => invokedAtUs <= atUs);
    const open = atNode.slice(Math.max(0, begun - openCallsMax), begun).filter(isOpen);
    const cause = open.findLast(({ invokedAtUs }) => atUs - invokedAtUs <= reactionUs);
    if ((cause === undefined || calls.includes(cause)) && calls.some(isOpen)) return "for a call";
    const isRead = cause !== undefined && (cause.isFinal || cause.request["method"] === "GET");
    if (isOwn && atUs >= beginUs && !isRead) return "same data";
    if (cause !== undefined || (isOwn && open.length > 0)) return "for another call";
    const kind = `${kindOf(exchange)} ${message.isMiss}`;
    if (seen.has(kind)) return "background";
    seen.add(kind);
    return "new background";
  };
}

function inOrder(timesUs: readonly number[]): readonly number[] {
  return timesUs.toSorted((one, other) => one - other);
}

function distanceUs(timesUs: readonly number[], atUs: number): number {
  const next = countLeading(timesUs, (each) => each < atUs);
  return Math.min(...timesUs.slice(Math.max(0, next - 1), next + 1).map((each) => Math.abs(each - atUs)));
}
