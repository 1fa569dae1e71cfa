/** The errors by which a program ends a run, or its virtual time. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import type { Message } from "../../../device/node/message.ts";
import type { UncheckedLine } from "../../../device/program/protocol/lines.ts";
import type { BegunTurn } from "../../../sim/nodes/node-host.ts";
import { UserError } from "../../base/shell.ts";
import { excerpt } from "./process/line-break.ts";

/** How a process has ended without being asked to, or has failed to. `code` is that of the system call, such as `ENOENT`. */
export type Ending =
  | { readonly kind: "unstarted"; readonly code: string | undefined }
  | { readonly kind: "exited"; readonly status: number | null; readonly signal: string | null }
  | { readonly kind: "endless" };

/** The details of a failure for other code. A run on boards has only the node. */
export type FailureFacts = {
  /** Missing unless one node has failed. */
  readonly node?: string;
  readonly ending?: Ending;
  /** Set if a node has used up its CPU time in one turn after its start. */
  readonly isSpin?: true;
  /** The message without its last sentences, for a report that has the details itself. */
  readonly summary?: string;
};

/** An error of a learner's program, which ends the run. The message states what happened, where, and what to try. */
export class NodeFailure extends Error {
  override readonly name = "NodeFailure";
  /** The last lines that the program wrote to standard error, or where it threw an error. Its process adds them. */
  lastErrors: readonly string[];
  /** Private, since a run's events hold the public fields. */
  #facts: FailureFacts;

  constructor(message: string, lastErrors: readonly string[] = [], facts: FailureFacts = {}) {
    super(message);
    this.lastErrors = lastErrors;
    this.#facts = facts;
  }

  /** Notes whose failure this is. */
  of(node: string): this {
    this.#facts = { ...this.#facts, node };
    return this;
  }

  /** The failure as plain data. */
  toProgramFailure(): ProgramFailure {
    return { message: this.message, lastErrors: this.lastErrors, ...this.#facts };
  }
}

/** The failure of a program that has exceeded a limit of time, memory or messages. It might never have let its run end. */
export class Runaway extends NodeFailure {
  override toProgramFailure(): ProgramFailure {
    return { ...super.toProgramFailure(), isOverLimit: true };
  }
}

/** The failure of a node that does not end a turn. */
export class EndlessTurn extends Runaway {
  /** @param sign What it does instead, as in "it has computed for 10 s". @param isSpin See `FailureFacts`. */
  constructor({ node, message, isFirst }: BegunTurn, sign: string, isSpin = false) {
    // A turn without a message may be for a timer, or continue the work on an earlier request. The report names those.
    const cause =
      message === null || message.src === "bench" ? "" : ` on the message ${excerpt(stringifyExact(message))}`;
    const text = `${node} does not finish ${isFirst ? "its start" : `its work${cause}`}: ${sign}. Is there an endless loop?`;
    super(text, [], { node, ending: { kind: "endless" }, ...(isSpin && !isFirst && { isSpin }) });
  }
}

/** The failure of a node that does not answer before the clients begin. */
export function silence(node: string, request: string, waitedUs: number): Runaway {
  return new Runaway(
    `${node} did not answer "${request}" within ${waitedUs / 1_000_000} s. A node reads one message from each line of standard ` +
      `input, and answers "${request}" with "${request}_ok". Is there an endless loop before that? If it prints an answer, does the ` +
      "language keep output until a buffer is full? Then flush it after each line.",
  ).of(node);
}

/** The failure of a node that sends a message to a name that does not exist. */
export function unknownReceiver(by: string, message: Message, nodes: readonly string[]): NodeFailure {
  return new NodeFailure(
    `${by} sent a message to "${message.dest}", which does not exist: ${stringifyExact(message)}. ` +
      `There are the nodes ${nodes.join(", ")}, the clients that sent requests, and the services lin-kv, seq-kv, lww-kv and lin-tso.`,
  ).of(by);
}

/** Thrown if a program cannot keep virtual time. The message is the reason, as part of a sentence. */
export class OutsideWorld extends Error {
  override readonly name = "OutsideWorld";
  /** Whether the reason is a socket. */
  readonly usesNetwork: boolean;

  constructor(reason: string, usesNetwork = false) {
    super(reason);
    this.usesNetwork = usesNetwork;
  }
}

/** Thrown before a Node.js program runs what only the kernel's guard can see. The test begins again under that guard. */
export class NeedsGuard extends OutsideWorld {}

/** Thrown if a run needs to know which ports the nodes open. The test discovers them, and begins again. */
export class UnknownPorts extends OutsideWorld {
  constructor() {
    super("the program chooses its own ports", true);
  }
}

const deniedPackages =
  "Node's permission model would deny the program its packages, because each node runs in a copy of the project with a link to " +
  "them. Adrift allows that link if it sees the flags. Give them in the command, or in the script of package.json that npm runs.";

/** The program's request for real time in a line for the bench, or why that would not help; `null` if there is none. */
export function obstacleIn({
  obstacle,
  usesNetwork,
  needsGuard,
  lacksPackages,
}: UncheckedLine): OutsideWorld | UserError | null {
  if (typeof obstacle !== "string") return null;
  if (lacksPackages === true) return new UserError(deniedPackages);
  return needsGuard === true ? new NeedsGuard(obstacle) : new OutsideWorld(obstacle, usesNetwork === true);
}

/** An error of a learner's program, which ended the run: what happened, where, and what to try. */
export type ProgramFailure = FailureFacts & {
  /** Set for a `Runaway`. */
  readonly isOverLimit?: true;
  readonly message: string;
  /** The last lines that the program wrote to standard error, or where it threw an error. */
  readonly lastErrors: readonly string[];
};
