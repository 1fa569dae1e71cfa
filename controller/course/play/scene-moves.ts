/** Turns what a check has done to a scripted cluster into the moves that repeat it under `sceneRules`. */

import type { Body } from "../../../device/node/index.ts";
import type { Message } from "../../../device/raft/types.ts";
import type { RaftScene } from "../scenes/scene.ts";
import type { Action, Play } from "../trace/play.ts";
import { MessageIds } from "../trace/tape.ts";

/** In a check, only `wait` lets time pass. */
const clocks = { atMs: 0, clockMs: 0 };

/** The run of a scene so far. */
export function playOf({ ids, seed, firstLogs, actions }: RaftScene): Play {
  const messageIds = new MessageIds();
  for (const id of ids) messageIds.restart(id);
  const sent = new Map<Message, string>();
  const moves = actions.flatMap((action): Action | readonly Action[] => {
    switch (action.kind) {
      case "send": {
        const { from, to, type } = action.message;
        sent.set(action.message, messageIds.of({ src: from, dest: to, body: { type } }));
        return [];
      }
      case "deliver":
      case "drop":
        return { kind: action.kind, message: sent.get(action.message) ?? "" };
      case "inject":
        return requestTo(action.message.to, { type: "campaign", afterTerm: action.message.term });
      case "isolate":
        return { kind: "pull", node: action.node };
      case "heal":
        return { kind: "reconnect" };
      case "restart":
        messageIds.restart(action.node);
        return { kind: "restart", node: action.node };
      case "crash":
        return { kind: "crash", node: action.node };
      default: {
        const { kind, node, ...fields } = action;
        return requestTo(node, { type: kind, ...fields });
      }
    }
  });
  return { ids, seed, given: firstLogs, moves: moves.map((move) => ({ ...move, clocks })) };
}

/** A person's request to a node. */
export function requestTo(node: string, body: Body): Action {
  return { kind: "request", client: "c1", node, body };
}
