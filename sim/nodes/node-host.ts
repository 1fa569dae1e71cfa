/** What runs on a simulated board instead of Raft: a learner's program, or a process that keeps turns. */

import { copyOfFields } from "../../device/node/copy.ts";
import {
  type Message,
  type NodeStart,
  type Program,
  startProgram,
  type Turn,
  type Turns,
} from "../../device/node/index.ts";

/** A running node. */
export type Host = {
  /** Runs one turn. Calls `done` once, within this call or later. The first turn has no message. */
  turn(input: TurnInput, done: (outcome: Turn | Death) => void): void;
  /** Ends the process. */
  kill(): void;
  /** For a host that also acts between turns. */
  setPaused?(isPaused: boolean): void;
};

/** The start of a turn: a message, or `null` if a timer has ended. */
export type TurnInput = {
  /** Never goes back. */
  readonly atMs: number;
  /** The board's wall clock. */
  readonly clockMs: number;
  readonly message: Message | null;
};

/** What a node works on: its start, a message, or a timer (`null`). */
export type BegunTurn = { readonly node: string; readonly isFirst: boolean; readonly message: Message | null };

/** A node died on its own. `error` is what its program threw, or what is known of its end. */
export type Death = { readonly error: unknown };

/** The start of a node on a board. `atMs` is the time on the board's monotonic clock. */
export type HostStart = NodeStart & { readonly atMs: number };

/** Starts a node, also after a crash. */
export type StartNode = (start: HostStart) => Host;

/** A program with `start` is started by that instead of `startProgram`, so that it can follow its own turns. */
export type Hosting = { readonly start?: (start: NodeStart) => Turns };

/** The sender of requests that only look at a node. */
export const observer = "observer";

/** Runs `program` on each node. */
export function hostOf(program: Program & Hosting): StartNode {
  return (start) => {
    const { turn } = program.start?.(start) ?? startProgram(program, start);
    return {
      turn({ atMs, clockMs, message }, done) {
        let outcome: Turn | Death;
        try {
          // A copy, because a program may change what it receives.
          const received = message && { ...message, body: copyOfFields(message.body) };
          outcome = turn(atMs, received, clockMs);
        } catch (error) {
          outcome = { error };
        }
        done(outcome);
      },
      kill: () => undefined,
    };
  };
}
