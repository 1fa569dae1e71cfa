/** Repeats one node of a stored test run alone: it receives the same messages, and what it prints is compared. */

import type { Message, Turn } from "../../../device/node/index.ts";
import { isReport } from "../../../device/node/raft-reports.ts";
import type { Death } from "../../../sim/nodes/node-host.ts";
import type { Flight, NodeEvent } from "../../../sim/nodes/nodes.ts";
import { keyOf } from "../../check/workloads/calls.ts";
import type { ProgramCommand } from "../../tester/programs/command.ts";
import { inRealTime, inVirtualTime } from "../../tester/programs/command.ts";
import type { RunGuard } from "../../tester/programs/guard/run-guard.ts";
import { type HostTools, ProcessHost } from "../../tester/programs/process/host.ts";
import { messageIds } from "../../tester/programs/process/message-ids.ts";

/** What to repeat. */
export type RecordedNode = {
  readonly node: string;
  readonly ids: readonly string[];
  readonly seed: number;
  readonly events: readonly NodeEvent[];
  /** Whether the run was in virtual time. */
  readonly keepsTurns: boolean;
};

/** The result: how many messages were the same, and the first one that was not. `now` is `null` if the node sent no more. */
export type NodeReplay = {
  readonly same: number;
  readonly difference: { readonly kept: Message; readonly now: Message | null } | null;
};

/**
 * Repeats a node up to the first time that it crashed or was paused. Waits for each message as long as necessary, because
 * the program may stop in a debugger.
 *
 * @throws {NodeFailure} if the program ends
 */
export async function replayNode(
  recorded: RecordedNode,
  command: ProgramCommand,
  { guards, ...tools }: Omit<HostTools, "nextMessageId"> & { readonly guards: RunGuard },
): Promise<NodeReplay> {
  const { node, ids, seed, events, keepsTurns } = recorded;
  const flights = flightsBeforeFault(events, node);
  const expected = flights.filter(({ by }) => by === node);
  const received = flights
    .filter(({ message, arrivedUs }) => message.dest === node && arrivedUs !== null)
    .sort((one, other) => (one.arrivedUs ?? 0) - (other.arrivedUs ?? 0));

  const printed: Message[] = [];
  let notify: () => void = () => undefined;
  let failure: Error | null = null;
  const host = new ProcessHost(
    { id: node, ids, saved: null, seed: `${seed}/${node}/1`, atMs: 0 },
    guards.commandFor(keepsTurns ? inVirtualTime(command, {}) : inRealTime(command)),
    keepsTurns,
    { ...tools, nextMessageId: messageIds(node, ids), isPatient: true },
    {
      onReady: () => notify(),
      onAnswer: () => undefined,
      onMessage: (_node, message) => {
        if (!isReport(message)) printed.push(message);
        notify();
      },
      onFailure: (error) => {
        failure = error;
        notify();
      },
    },
  );
  let wakeMs: number | null = null;
  const act = async (atMs: number, message: Message | null) => {
    const turn = await new Promise<Turn | Death>((resolve) => host.turn({ atMs, clockMs: atMs, message }, resolve));
    if ("error" in turn) throw turn.error;
    printed.push(...turn.messages.filter((each) => !isReport(each)));
    ({ wakeMs } = turn);
  };
  /** In real time: waits until the program has printed `count` messages. */
  const waitFor = async (count: number) => {
    while (printed.length < count && failure === null) {
      await new Promise<void>((resolve) => {
        notify = resolve;
      });
    }
    if (failure !== null) throw failure;
  };
  try {
    await act(0, null);
    for (const { message, arrivedUs } of received) {
      const atUs = arrivedUs ?? 0;
      while (wakeMs !== null && wakeMs * 1_000 <= atUs) await act(wakeMs, null);
      if (!keepsTurns) await waitFor(expected.filter((flight) => flight.atUs < atUs).length);
      if (firstDifference(expected, printed) !== null) break;
      await act(Math.floor(atUs / 1_000), message);
    }
    // What the node sent after the last message that it received came from its timers.
    const endUs = expected.at(-1)?.atUs ?? 0;
    while (printed.length < expected.length && wakeMs !== null && wakeMs * 1_000 <= endUs) await act(wakeMs, null);
    if (!keepsTurns && firstDifference(expected, printed) === null) await waitFor(expected.length);
  } finally {
    host.kill();
  }
  const difference = firstDifference(expected, printed) ?? missingMessage(expected, printed);
  return { same: difference?.at ?? expected.length, difference };
}

function flightsBeforeFault(events: readonly NodeEvent[], node: string): readonly Flight[] {
  const end = events.findIndex(
    (event) => (event.kind === "dies" || event.kind === "pauses" || event.kind === "fails") && event.node === node,
  );
  return events.slice(0, end === -1 ? undefined : end).filter((event) => event.kind === "message");
}

/** Compares the messages up to the end of the shorter list. */
function firstDifference(expected: readonly Flight[], printed: readonly Message[]) {
  const contentOf = ({ dest, body }: Message) => keyOf([dest, body]);
  for (const [at, now] of printed.entries()) {
    const flight = expected[at];
    if (flight === undefined) return null;
    const kept = meantBy(flight);
    if (contentOf(kept) !== contentOf(now)) return { at, kept, now };
  }
  return null;
}

function missingMessage(expected: readonly Flight[], { length: at }: readonly Message[]) {
  const flight = expected[at];
  return flight === undefined ? null : { at, kept: meantBy(flight), now: null };
}

/** What the program printed, even if the bench changed it into a lie. */
function meantBy({ message, meant = message.body }: Flight): Message {
  return { ...message, body: meant };
}
