/** Follows a step of a node back through the messages and timers that caused it. */

import type { Message } from "../../../device/node/index.ts";
import type { Failure, Sentence } from "../check.ts";
import type { NodeStep, Origin, Sending } from "./journal.ts";
import { lineField, sendingText } from "./message-text.ts";

/** A window of `steps` belongs to a storm if it takes at most `ms`, or `slower` times as long as the run's last window. */
const stormWindow = { steps: 300, ms: 200, slower: 20 };
const roundMax = 12;
/** How many messages and timers before an error are shown. */
const causesMax = 4;

/** Up to `lengthMax` messages and timers that lead to `last`, the earliest first. A start and a client's request have no cause. */
export function chainTo(steps: readonly NodeStep[], last: NodeStep, lengthMax = causesMax): readonly Origin[] {
  const origin = lengthMax === 0 ? null : (last.timer ?? sendingOf(steps, last));
  return origin === null ? [] : [...chainTo(steps, origin.step, lengthMax - 1), origin];
}

/** For a run that ends in a storm: the number of steps up to the end of its first window. */
export function stepsIntoStorm(steps: readonly NodeStep[]): number {
  const msMax = Math.max(stormWindow.ms, stormWindow.slower * windowMs(steps, steps.length));
  let end = steps.length;
  while (end >= 2 * stormWindow.steps && windowMs(steps, end - stormWindow.steps) <= msMax) end -= stormWindow.steps;
  return end;
}

/** Whether a run ends with steps in quick succession, and not with patient retries. */
export function endsInHaste(steps: readonly NodeStep[]): boolean {
  return windowMs(steps, steps.length) <= 2 * stormWindow.steps;
}

function windowMs(steps: readonly NodeStep[], end: number): number {
  return (steps[end - 1]?.atMs ?? 0) - (steps[end - stormWindow.steps]?.atMs ?? 0);
}

/** One round of what repeats most often at the end of a run, with the causes from there to the most frequent step. */
export function roundOf(steps: readonly NodeStep[]): readonly Origin[] {
  const recent = steps.slice(-stormWindow.steps);
  const counts = new Map<string, number>();
  for (const step of recent) counts.set(kindOf(step), (counts.get(kindOf(step)) ?? 0) + 1);
  const most = Math.max(...counts.values());
  const typical = recent.findLast((step) => counts.get(kindOf(step)) === most);
  if (typical === undefined) return [];
  const chain = chainTo(steps, typical, roundMax);
  const kinds = [...chain.map(({ step }) => step), typical].map(kindOf);
  const first = kinds.findLastIndex((kind, at) => kinds.includes(kind, at + 1));
  return chain.slice(Math.max(0, first));
}

/** The first sentence about a storm that repeats this round. */
export function stormText(round: readonly Origin[]): string {
  return `This is a storm of ${round.every((origin) => "message" in origin) ? "messages" : "timers"}. `;
}

/** The part of a failure that lists these messages and timers, if there are any. */
export function causesOf(title: string, origins: readonly Origin[]): Pick<Failure, "causes"> {
  return origins.length === 0 ? {} : { causes: { title, steps: origins.map(sentenceOf) } };
}

/** What the learner's line did. */
function sentenceOf(origin: Origin | Sending): Sentence {
  const { node, message, timer, worded } = origin.step;
  const cause =
    message === null ? `${timer === null ? "At its start" : "In a timer"}` : `On "${worded(message).body.type}"`;
  const deed = "message" in origin ? sendingText(worded(origin.message)) : "starts a timer";
  return { text: `${cause}, ${node} ${deed}.`, place: origin.place };
}

function kindOf({ node, message, timer }: NodeStep): string {
  return message === null ? `${node} ${timer === null}` : `${node} receives ${message.body.type}`;
}

/** The network copies messages, so this takes the latest one with the same content. */
function sendingOf(steps: readonly NodeStep[], { number, message }: NodeStep): Sending | null {
  if (message === null) return null;
  const content = contentOf(message);
  const isSame = ({ message: sent }: Sending) =>
    sent.dest === message.dest && sent.body.type === message.body.type && contentOf(sent) === content;
  const sender = steps.findLast((step) => step.number < number && step.node === message.src && step.sent.some(isSame));
  return sender?.sent.find(isSame) ?? null;
}

function contentOf({ body: { [lineField]: _line, ...content } }: Message): string {
  return JSON.stringify(content);
}
