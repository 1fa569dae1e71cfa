/**
 * What a board may send to boards of format 1, during an update. They have only the machine `kv`, without fences. They
 * would apply any other command differently, and their state would stay different.
 */

import { isObject, type Json } from "../../json.ts";
import { decodeCommand } from "../../machine/log-command.ts";
import { refusalName } from "../../machine/refusal.ts";
import type { Configuration, Entry } from "../../raft/index.ts";
import type { BoardId } from "../../replica/identity.ts";
import { asChunkReply } from "../../transport/format-1.ts";
import { boardOf } from "../../transport/message-codec.ts";
import { needsUpdate, type PeerMessage } from "../../transport/protocol.ts";

type Command = { readonly machine: string; readonly command: Json };

/** Keeps from boards of format 1 what they cannot take, and reports it. */
export class OlderBoards {
  readonly #usesFormat1: (board: BoardId) => boolean;
  readonly #report: (board: BoardId, reason: string) => void;
  /** Each reason is reported once in a boot. */
  readonly #reported = new Set<string>();

  constructor(usesFormat1: (board: BoardId) => boolean, report: (board: BoardId, reason: string) => void) {
    this.#usesFormat1 = usesFormat1;
    this.#report = report;
  }

  /** The message as this board understands it; `null` if it must not be sent. */
  adapt(board: BoardId, message: PeerMessage): PeerMessage | null {
    if (!this.#usesFormat1(board)) return message;
    const task = impossibleTask(message);
    if (task === null) return message.type === "snapshotReply" ? asChunkReply(message) : message;
    this.#explain(board, task);
    return null;
  }

  /** Why one of these members could not apply a command; otherwise `null`. */
  whyNotApplicable(command: Command, { voters, votersOutgoing, learners }: Configuration): string | null {
    if (isOfFormat1(command)) return null;
    const board = [...voters, ...votersOutgoing, ...learners].map(boardOf).find(this.#usesFormat1);
    return board === undefined ? null : this.#explain(board, applyNewCommands);
  }

  #explain(board: BoardId, task: string): string {
    const reason = `${board} ${needsUpdate}, which cannot ${task}: update it with "adrift deploy ${board}"`;
    if (!this.#reported.has(reason)) this.#report(board, reason);
    this.#reported.add(reason);
    return reason;
  }
}

const applyNewCommands = "apply commands for the tree or with a fence";

/** What a board of format 1 would have to do for this message and cannot; otherwise `null`. */
function impossibleTask(message: PeerMessage): string | null {
  switch (message.type) {
    case "append":
      return message.entries.every(isApplicable) ? null : applyNewCommands;
    case "snapshot":
      return "receive a snapshot from this version";
    case "joinOffer":
      return "join a leader of this version";
    case "forward":
    case "forwardReply":
      return "serve the ZooKeeper clients of other boards";
    default:
      return null;
  }
}

function isApplicable(entry: Entry): boolean {
  const command = entry.kind === "command" ? decodeCommand(entry.data, entry.index) : null;
  return command === null || command.kind === "register" || (command.kind === "command" && isOfFormat1(command));
}

function isOfFormat1({ machine, command }: Command): boolean {
  // Every version refuses a refusal, and changes nothing else.
  if (machine === refusalName) return true;
  return machine === "kv" && !(isObject(command) && "fence" in command);
}
