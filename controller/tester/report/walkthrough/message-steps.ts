/** Chooses the messages between nodes that a walkthrough shows. Most are routine, such as heartbeats. */

import { countLeading } from "../../../../device/lists.ts";
import type { Body } from "../../../../device/node/message.ts";
import { printable } from "../../../../device/printable.ts";
import type { Flight } from "../../../../sim/nodes/nodes.ts";
import { type Call, keyOf } from "../../../check/workloads/calls.ts";
import { endOfWait } from "../../../experiment/analysis/machine-stalls.ts";
import { bodyText } from "../../clients/body-text.ts";
import { isClient } from "../../clients/clients.ts";
import { bodyOf } from "../../clients/unanswered.ts";
import { spanOf } from "../../verdict/answers.ts";
import { isOfSocket } from "../../world/sockets/payload.ts";
import { flightRemark, lossReasons, repeatsText } from "../story/flight-text.ts";
import { rareWordsOf, wordsOf } from "../story/rare-words.ts";
import type { ShownFlight } from "../story/service-exchanges.ts";
import { answerText, labelOf, textLengthMax } from "./call-steps.ts";
import type { Choice } from "./choice.ts";
import { type Candidate, candidatesOf, exchangesOf, isReply } from "./exchanges.ts";
import type { Focus } from "./focus.ts";
import { flightId } from "./ids.ts";
import type { Step, StoredRecords } from "./model.ts";

/** Of a flood, only the end is searched. */
const flightsMax = 60_000;
const exchangesMax = { ofLowScore: 10, brief: 16, detailed: 250 };
const weights = { isCause: 100, duringCall: 4, sharesWord: 3, lost: 2, isNew: 2, atFailedNode: 1, servesOtherCall: -6 };
/** Neither a routine message during a call nor one among many of its kind is worth a step, unless there is little else. */
const briefScoreMin = 5;
const rankPenaltyMax = 4;
/** A node that answers first may still have to connect before it sends. */
const afterwardsUs = 5_000;

/** @param anchors The steps of calls and faults. */
export function messageSteps(
  records: StoredRecords,
  focus: Focus,
  choice: Choice,
  anchors: readonly Step[],
  services: readonly string[],
): readonly Step[] {
  const untilUs = focus.kind === "answer" ? spanOf(focus.wrong).toUs : focus.endUs;
  const all = records.events.filter((event) => event.kind === "message").filter(({ atUs }) => atUs <= untilUs);
  const isNode = (name: string): boolean => !isClient(name) && !services.includes(name);
  const flights = all.filter(({ by, message }) => isNode(by) && isNode(message.dest)).slice(-flightsMax);
  const timesUs = anchors.map(({ atUs }) => atUs).sort((one, other) => one - other);
  const scoreOf = scoring(records, focus, choice, all);
  const isCause = ({ first, reply = first }: Candidate): boolean =>
    [first, reply].some((flight) => choice.causes.ids.has(flightId(flight)));
  const ranked = candidatesOf(exchangesOf(flights.filter((flight) => !choice.isBrief || !isTcpDetail(flight))), timesUs)
    .map((candidate) => ({ candidate, score: scoreOf(candidate) + (isCause(candidate) ? weights.isCause : 0) }))
    .sort((one, other) => other.score - one.score || other.candidate.lastUs - one.candidate.lastUs);
  const isWorthShowing = (score: number, place: number): boolean =>
    score >= briefScoreMin || (score > 0 && place < exchangesMax.ofLowScore);
  const chosen = choice.isBrief
    ? ranked.filter(({ score }, place) => isWorthShowing(score, place)).slice(0, exchangesMax.brief)
    : ranked.slice(0, exchangesMax.detailed);
  const steps = new Map(chosen.flatMap(({ candidate }, number) => stepsOf(candidate, `message ${number}`)));
  return flights.flatMap((flight) => steps.get(flight) ?? []);
}

/** Whether a loss has no effect that a program could see: TCP repeats what noise drops, and a repeat may outlive its connection. */
function isTcpDetail(flight: Flight): boolean {
  const { lost, isRetransmitted = false, message } = flight;
  const isTcp = isOfSocket(flight) && message.body.type?.startsWith("UDP") !== true;
  return isTcp && (lost === "noise" || (lost !== null && isRetransmitted));
}

function scoring(
  records: StoredRecords,
  focus: Focus,
  { calls, faults }: Choice,
  all: readonly Flight[],
): (candidate: Candidate) => number {
  const words = rareWordsOf(calls, records.calls);
  const beginUs = Math.min(spanOf(calls).fromUs, ...faults.map(({ fromUs }) => fromUs));
  // The other nodes get the same final read, and their work on it adds nothing.
  const wrongRequests = new Set(focus.wrong.map(({ request }) => keyOf(request)));
  const relevant = calls.filter(
    (call) => !call.isFinal || focus.wrong.includes(call) || !wrongRequests.has(keyOf(call.request)),
  );
  const requests = Map.groupBy(
    all.filter(({ by }) => isClient(by)),
    ({ message }) => message.dest,
  );
  /** The request for which a node probably sends a message, unless that is a relevant one. */
  const otherRequestOf = ({ by, atUs }: Flight): Body | undefined => {
    const toSender = requests.get(by) ?? [];
    const last = toSender[countLeading(toSender, (request) => request.atUs <= atUs) - 1];
    if (last === undefined || atUs > last.atUs + afterwardsUs) return undefined;
    return relevant.some((call) => call.node === by && isDuring(call, atUs)) ? undefined : bodyOf(last);
  };
  return ({ first, reply, isNew, rank }) => {
    const { by, message, atUs } = first;
    const flights = reply === undefined ? [first] : [first, reply];
    const ends = [by, message.dest];
    const isDuringCall = relevant.some((call) => ends.includes(call.node) && isDuring(call, atUs));
    const sharesWord = flights.some(({ message: { body } }) => wordsOf(body).some((word) => words.has(word)));
    const other = otherRequestOf(first);
    // A message for another request can still carry the data in question, unless that request is a read.
    const isAside =
      other !== undefined && (!sharesWord || other["method"] === "GET" || wrongRequests.has(keyOf(other)));
    const score =
      (isDuringCall && (isNew || sharesWord) ? weights.duringCall : 0) +
      (sharesWord && atUs >= beginUs ? weights.sharesWord : 0) +
      (flights.some(({ lost }) => lost !== null) ? weights.lost : 0) +
      (isNew && atUs >= beginUs ? weights.isNew : 0) +
      (ends.includes(focus.node) ? weights.atFailedNode : 0) +
      (isAside ? weights.servesOtherCall : 0);
    return score - Math.min(rank, sharesWord ? rankPenaltyMax / 2 : rankPenaltyMax);
  };
}

function isDuring(call: Call, atUs: number): boolean {
  return call.invokedAtUs <= atUs && atUs <= endOfWait(call) + afterwardsUs;
}

function stepsOf({ first, reply, times, lastUs }: Candidate, exchange: string): readonly (readonly [Flight, Step])[] {
  const shown = times === 1 ? first : { ...first, repeats: { times, untilUs: lastUs } };
  const request = [first, { ...stepOf(shown), exchange }] as const;
  if (reply === undefined) return [request];
  const text = answerText(first.message.body, reply.message.body);
  return [request, [reply, { ...stepOf(reply), text, exchange }]];
}

/** Text on a socket is often JSON, which is hard to read with the escapes of a string. */
function textOf(flight: Flight): string {
  const { body } = flight.message;
  if (!isOfSocket(flight) || typeof body["data"] !== "string") return bodyText(body, textLengthMax);
  return printable(`${body.type}  ${body["data"].replaceAll(/\r?\n/g, "↵")}`);
}

export function stepOf(flight: ShownFlight): Step {
  const { atUs, by, message, arrivedUs, lost } = flight;
  return {
    id: flightId(flight),
    atUs,
    kind: isReply(flight) ? "reply" : "message",
    from: by,
    to: message.dest,
    text: textOf(flight),
    label: labelOf(message.body),
    remarks: [flightRemark(flight, ""), repeatsText(flight, "")].filter(Boolean),
    ...(arrivedUs !== null && { arrivedUs }),
    ...(arrivedUs === null && { loss: lost === null ? "it is still on its way at the end" : lossReasons[lost] }),
  };
}
