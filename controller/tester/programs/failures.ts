/** The errors by which a program ends a run, or its virtual time. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import type { Message } from "../../../device/node/message.ts";
import type { BegunTurn } from "../../../sim/nodes/node-host.ts";
import { excerpt } from "./process/line-break.ts";

/** An error of a learner's program, which ends the run. The message states what happened, where, and what to try. */
export class NodeFailure extends Error {
  override readonly name = "NodeFailure";
  /** The last lines that the program wrote to standard error, or where it threw an error. Its process adds them. */
  lastErrors: readonly string[];

  constructor(message: string, lastErrors: readonly string[] = []) {
    super(message);
    this.lastErrors = lastErrors;
  }
}

/** The failure of a program that would never let its run end. */
export class Runaway extends NodeFailure {}

/** The failure of a node that does not end a turn. */
export class EndlessTurn extends Runaway {
  /** @param sign What it does instead, as in "it has computed for 10 s". */
  constructor({ node, message, isFirst }: BegunTurn, sign: string) {
    const input = message?.src === "bench" ? "an event of a socket" : `the message ${excerpt(stringifyExact(message))}`;
    const cause = message === null ? "a timer" : input;
    super(
      `${node} does not finish ${isFirst ? "its start" : `its work on ${cause}`}: ${sign}. Is there an endless loop?`,
    );
  }
}

/** The failure of a node that does not answer before the clients begin. */
export function silence(node: string, request: string, waitedUs: number): Runaway {
  return new Runaway(
    `${node} did not answer "${request}" within ${waitedUs / 1_000_000} s. A node reads one message from each line of standard ` +
      `input, and answers "${request}" with "${request}_ok". Is there an endless loop before that? If it prints an answer, does the ` +
      "language keep output until a buffer is full? Then flush it after each line.",
  );
}

/** The failure of a node that sends a message to a name that does not exist. */
export function unknownReceiver(by: string, message: Message, nodes: readonly string[]): NodeFailure {
  return new NodeFailure(
    `${by} sent a message to "${message.dest}", which does not exist: ${stringifyExact(message)}. ` +
      `There are the nodes ${nodes.join(", ")}, the clients that sent requests, and the services lin-kv, seq-kv, lww-kv and lin-tso.`,
  );
}

/** Thrown if a program cannot keep virtual time. The message is the reason, as part of a sentence. */
export class OutsideWorld extends Error {
  override readonly name = "OutsideWorld";
}

/** An error of a learner's program, which ended the run: what happened, where, and what to try. */
export type ProgramFailure = {
  readonly message: string;
  /** The last lines that the program wrote to standard error, or where it threw an error. */
  readonly lastErrors: readonly string[];
};
