/** One transfer, message by message, with faults that last for any time. Afterwards all is repaired, and it must end. */

import { hostOf } from "../../../../sim/nodes/node-host.ts";
import { type Flight, NodeWorld } from "../../../../sim/nodes/nodes.ts";
import { listed } from "../../../base/words.ts";
import { type Sentence, stated } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import type { Finding } from "../../scenes/long-case.ts";
import { worldRecordingOf } from "../../scenes/tracing.ts";
import { type Learner, stopText } from "../../script/learner.ts";
import * as nodes from "./transfer-nodes.ts";

export type TransferStep =
  /** What happens to the oldest message on its way. Without one, `next` lets the next timer end. */
  | { readonly kind: "next" | "lose" | "delay" | "repeat" }
  /** `release`: the late messages to this node arrive. `crash` loses what the node has just sent, and `stop` does not. */
  | { readonly kind: "release" | "crash" | "stop" | "start"; readonly node: string }
  /** From now on, the messages between `node` and `others` are lost, or late. */
  | { readonly kind: "cut" | "slow"; readonly node: string; readonly others: readonly string[] }
  | { readonly kind: "timer" | "heal" }
  /** Ends some timers, so that a fault can outlast a short timeout and not a longer one. */
  | { readonly kind: "ticks"; readonly count: number }
  /** Each timer that is started again and again ends at least once a day. */
  | { readonly kind: "wait"; readonly days: number };

export type TransferPlan = {
  readonly ids: readonly string[];
  readonly refusing: readonly string[];
  readonly steps: readonly TransferStep[];
};

const dayUs = nodes.dayMs * 1_000;
/** Nodes with this many messages on their way never stop sending. */
const messagesMax = 50_000;
const endless = "The nodes send more and more messages. Does each message or timer cause several new ones?";

/** Plays a plan. Only a run that `isShown` looks up the learner's lines, which is slow. */
export function playTransfer(
  learner: Learner,
  { ids, refusing, steps }: TransferPlan,
  isShown = false,
): Finding | null {
  const accounts = new Map<string, nodes.AccountState>(ids.slice(1).map((id) => [id, "untouched"]));
  const recording = isShown ? worldRecordingOf(learner, { ids, given: refusing, ...nodes.transferLooks }) : undefined;
  const story: Sentence[] = [];
  /** Joins the story once the turn is over, when the panels show the changes. */
  const changes: Sentence[] = [];
  let [moving, late]: [Flight[], Flight[]] = [[], []];
  let outages: Extract<TransferStep, { others: unknown }>[] = [];
  /** The first problem, which ends the run. */
  let problem: string | null = null;
  /** How many events of the log are checked for errors. */
  let checked = 0;
  /** By node: what began its latest turn. */
  const causes = new Map<string, string>();

  const program = nodes.transferProgram(learner, refusing, (id, state) => {
    accounts.set(id, state);
    changes.push({
      text: `${id} ${nodes.deeds[state]} when ${causes.get(id)}.`,
      place: isShown ? learner.lineOf() : null,
    });
  });
  const world = new NodeWorld({
    ids,
    seed: 1,
    witness: recording,
    start: hostOf(program),
    latencyUs: () => 0,
    onSent: (_by, flights) => moving.push(...flights),
    onTurn({ node, isFirst, message }) {
      const cause = message === null ? "a timer ends" : `it receives "${message.body.type}" from ${message.src}`;
      causes.set(node, isFirst ? "it starts" : cause);
    },
  });

  function narrate(text: string, place: string | null = null, isInLog = false): void {
    if (problem !== null) return;
    story.push({ text, place });
    if (isInLog && recording !== undefined) recording.nextFault = { text, place };
    if (isInLog) recording?.catchUp();
    else recording?.tell(text, [], place);
  }

  /** Completes the turns that have begun. */
  function settle(): void {
    beat();
    for (let events = 0; !world.isQuiet && events < messagesMax; events += 1) world.queue.step();
    for (const { text, place } of changes) narrate(text, place);
    if (changes.splice(0).length > 0) problem ??= nodes.splitOf(accounts);
    if (!world.isQuiet || moving.length > messagesMax) problem ??= endless;
    const failure = world.log.slice(checked).find((event) => event.kind === "fails");
    checked = world.log.length;
    if (failure !== undefined) problem ??= stopText(failure.node, failure.error);
  }

  function deliver(flight: Flight): void {
    if (problem !== null) return;
    const ends = [flight.by, flight.message.dest];
    const outage = outages.find(({ node, others }) => ends.includes(node) && ends.some((id) => others.includes(id)));
    if (outage === undefined) world.deliver(flight);
    else if (outage.kind === "slow") late.push(flight);
    else flight.lost = "noise";
    settle();
  }

  /** Runs the next timer, and all others that are due within `atLeastUs`. Returns whether there was one. */
  function endTimers(atLeastUs = 0): boolean {
    const untilUs = Math.max(world.queue.nextUs, world.nowUs + Math.floor(atLeastUs));
    if (untilUs === Number.POSITIVE_INFINITY || problem !== null) return false;
    for (const id of ids) world.pause(id);
    world.queue.runUntil(untilUs);
    for (const id of ids) world.resume(id);
    settle();
    return true;
  }

  /** Runs messages and timers. For speed, a timer may be late by `lateness` times the time so far, up to a day. */
  function pass(days: number, lateness: number, isDone?: () => boolean): void {
    const beganUs = world.nowUs;
    const logMax = world.log.length + (isDone === undefined ? 1_000 + 12 * days : 4 * messagesMax);
    do {
      // The bound lets timers end even while two nodes poll each other without a pause.
      for (let hops = 0; moving.length > 0 && hops < 10 * ids.length; hops += 1) moving.splice(0).forEach(deliver);
      if (isDone?.() || world.nowUs - beganUs >= days * dayUs || world.log.length > logMax) return;
    } while (endTimers(Math.min(dayUs, (world.nowUs - beganUs) * lateness)) || moving.length > 0);
  }

  function take(step: TransferStep): unknown {
    switch (step.kind) {
      case "next":
        return moving.length === 0 ? endTimers() : moving.splice(0, 1).forEach(deliver);
      case "lose":
      case "delay":
      case "repeat":
        return disturb(step.kind);
      case "release": {
        const due = late.filter(({ message }) => message.dest === step.node);
        if (due.length === 0 || outages.length > 0 || !world.isAlive(step.node)) return;
        late = late.filter(({ message }) => message.dest !== step.node);
        narrate(`What was late now arrives: ${namesOf(due)}.`);
        return due.forEach(deliver);
      }
      case "crash":
      case "stop": {
        if (!world.isAlive(step.node)) return;
        const lost = moving.filter(({ by }) => by === step.node && step.kind === "crash");
        for (const flight of lost) flight.lost = "dying sender";
        moving = moving.filter((flight) => flight.lost === null);
        world.crash(step.node);
        return narrate(`${step.node} crashes.${lost.length > 0 ? ` Lost with it: ${namesOf(lost)}.` : ""}`, null, true);
      }
      case "start":
        if (world.isAlive(step.node)) return;
        world.start(step.node);
        narrate(`${step.node} is back, with only what it had saved.`);
        return settle();
      case "cut":
      case "slow": {
        const fate = step.kind === "cut" ? "lost" : "late";
        outages.push(step);
        return narrate(
          `From now on, the messages that ${step.node} exchanges with ${listed(step.others)} are ${fate}.`,
        );
      }
      case "heal":
        if (outages.length > 0) narrate("New messages arrive again.");
        outages = [];
        return;
      case "timer":
        if (moving.length > 0) narrate(`The next timer ends before these arrive: ${namesOf(moving)}.`);
        return endTimers();
      case "ticks": {
        let left = step.count;
        narrate("A short time passes.");
        return pass(2, 0, () => left-- === 0);
      }
      case "wait":
        narrate(step.days > 1_000 ? "Years pass." : "A long time passes.");
        // The clocks must advance even if no node has a timer.
        world.queue.at(world.nowUs + step.days * dayUs, () => undefined);
        return pass(step.days, 8);
      default:
        return step satisfies never;
    }
  }

  function disturb(kind: "lose" | "delay" | "repeat"): void {
    const flight = moving.shift();
    if (flight === undefined) return;
    const fates = { lose: "is lost", delay: "is late", repeat: "is duplicated, and the copy is late" };
    if (kind === "lose") flight.lost = "noise";
    narrate(`${namesOf([flight])} ${fates[kind]}.`);
    if (kind !== "lose") late.push(kind === "delay" ? flight : world.depart(flight.message, flight.by));
    if (kind === "repeat") deliver(flight);
  }

  function takeAll(all: readonly TransferStep[]): void {
    for (const step of all) if (problem === null) take(step);
  }

  const mustCommit = refusing.length === 0 && steps.length === 0;
  const unfinished = () => nodes.unfinishedOf(accounts, mustCommit);
  settle();
  narrate(`A client asks ${nodes.coordinatorId} to begin a transfer with ${listed(ids.slice(1))}.`);
  deliver(world.depart({ src: "c1", dest: nodes.coordinatorId, body: nodes.transferRequest }, "c1"));
  takeAll([...steps, { kind: "heal" }, ...ids.map((node) => ({ kind: "start", node }) as const)]);
  // A node that multiplies its pauses needs longer than the faults have lasted.
  const patienceDays = 1_200 + (3 * world.nowUs) / dayUs;
  const finish = () => pass(patienceDays, mustCommit ? 0.01 : 1, () => unfinished() === null);
  if (mustCommit) finish();
  // Late messages and forgotten timers must not harm a transfer that has ended.
  else if (late.length > 0) pass(2, 100);
  takeAll(ids.map((node) => ({ kind: "release", node })));
  pass(2, 100);
  finish();
  const found = problem ?? unfinished();
  return found === null ? null : { ...stated(found), story, recording, isStorm: problem === endless };
}

function namesOf(flights: readonly Flight[]): string {
  return listed([...new Set(flights.map(({ by, message }) => `"${message.body.type}" from ${by} to ${message.dest}`))]);
}
