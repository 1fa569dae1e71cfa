/** A schedule as text: one line for each step, followed by its effects. */

import {
  describeEntry,
  describeEvent,
  describeMessage,
  describeRead,
  describeSave,
} from "../../device/raft/describe.ts";
import type { Effects, MemberId, Message, Rules } from "../../device/raft/index.ts";
import { formatDurationUs } from "../kernel/duration.ts";
import { type Outcome, runSchedule } from "./run.ts";
import type { Schedule, Step } from "./steps.ts";

/** A schedule that was run and written down. */
export type Transcript = {
  readonly outcome: Outcome;
  /** One line for each step of the schedule that had an input. */
  readonly inputs: readonly string[];
  /** These lines, their effects, and the start of the recovery. */
  readonly lines: readonly string[];
};

/** A recovery that fails has thousands of steps, and its start shows what is stuck. */
const recoveryLinesMax = 300;

/** Runs a schedule and describes it. */
export function transcribe(schedule: Schedule, rules: () => Rules): Transcript {
  const { boards, voters } = schedule.setup;
  const own = new Set(schedule.steps);
  const inputs: string[] = [];
  const lines = [`# Boards ${boards.join(" ")}; the voters are ${voters.join(" ")}.`];
  const recovery: string[] = [];
  let current = lines;
  const outcome = runSchedule(schedule, rules, {
    step(step, message) {
      const input = describeStep(step, message);
      if (own.has(step)) inputs.push(input);
      else current = recovery;
      if (own.has(step) || step.kind !== "pause") current.push(`> ${input}`);
    },
    refused: (reason) => current.push(`    refused: ${reason}`),
    drained: (board, effects) => current.push(...describeEffects(board, effects).map((line) => `    ${board} ${line}`)),
  });
  const { violation } = outcome;
  if (violation !== null && recovery.length > 0) {
    lines.push(
      "# From here on, clocks run together and no new message is lost.",
      ...recovery.slice(0, recoveryLinesMax),
    );
    if (recovery.length > recoveryLinesMax) lines.push(`# ${recovery.length - recoveryLinesMax} more lines`);
  }
  lines.push(violation === null ? "# No check fails." : `# Broken: ${violation.invariant}. ${violation.detail}`);
  return { outcome, inputs, lines };
}

function describeStep(step: Step, message: Message | null): string {
  const { board } = step;
  switch (step.kind) {
    case "deliver":
      return message === null ? "no message arrives" : `arrives: ${describeMessage(message)}`;
    case "tick":
      return `${formatDurationUs(step.us)} pass on ${board}`;
    case "pause":
      return `${board} is paused for ${formatDurationUs(step.us)}`;
    case "flush":
      return `the disk of ${board} completes ${step.saves === 1 ? "a save" : `${step.saves} saves`}`;
    case "restart":
      return `${board} restarts; ${step.records === 0 ? "no" : `up to ${step.records}`} records of pending saves survive`;
    case "propose":
      return `propose a command to ${board}`;
    case "read":
      return `read at ${board}`;
    case "transfer":
      return `ask ${board} to transfer leadership to ${step.to}`;
    case "changeMembers":
      return `ask ${board} for the voters [${step.voters.join(" ")}] and the learners [${step.learners.join(" ")}]`;
    case "leaveJoint":
      return `ask ${board} to leave the joint configuration`;
    case "compact":
      return `${board} takes a snapshot and keeps ${step.trailing} entries below it`;
    case "storeSnapshot":
      return `the disk of ${board} completes its snapshot`;
    case "forgetLeader":
      return `report to ${board} that its leader is gone`;
    case "expedite":
      return `${board} sends ${step.to} the commit index`;
    default:
      return step satisfies never;
  }
}

function describeEffects(board: MemberId, effects: Effects): readonly string[] {
  const { events, save, send, parts, held, heldUntil, apply, reads } = effects;
  return [
    ...events.map((event) => describeEvent(event, board)),
    ...(save === null ? [] : [`saves (${save.id}): ${describeSave(save)}`]),
    ...send.map((message) => `sends ${describeMessage(message)}`),
    ...parts.map(({ to, part, snapshotIndex }) => `sends ${to} part ${part} of its state as of ${snapshotIndex}`),
    ...held.map((message) => `holds until save ${heldUntil}: ${describeMessage(message)}`),
    ...apply.map((entry) => `applies ${describeEntry(entry)}`),
    ...reads.map(describeRead),
  ];
}
