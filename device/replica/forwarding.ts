/** Requests of a board's own client, such as a gateway: their way to the leader, and the way back of their replies. */

import type { Raft } from "../raft/index.ts";
import { assertInvariant } from "../raft/invariant.ts";
import { boardOf } from "../transport/message-codec.ts";
import type { Reply, Request } from "../transport/protocol.ts";
import type { Via } from "./host.ts";
import type { BoardId } from "./identity.ts";
import type { Requests } from "./requests.ts";
import type { ReplicaSettings } from "./settings.ts";

type Settings = Pick<ReplicaSettings, "board" | "boards" | "wire">;

/** Routes requests and replies between boards. */
export class Forwarding {
  readonly #raft: Raft;
  readonly #settings: Settings;

  constructor(raft: Raft, settings: Settings) {
    this.#raft = raft;
    this.#settings = settings;
  }

  /** Passes a request to `requests` on the leader, and otherwise sends it to the leader, if one is known. */
  forward(request: Request, requests: Requests): void {
    const { board, wire } = this.#settings;
    const { id, role, leader } = this.#raft;
    if (role === "leader") requests.handle(request, this.viaOf(board));
    else if (leader !== null) wire.send(boardOf(leader), { type: "forward", from: id, to: leader, request });
  }

  /** The route of replies to a board: a negative number. */
  viaOf(board: BoardId): Via {
    return -1 - this.#settings.boards.indexOf(board);
  }

  /** Sends a reply over its route: to a client, or to the board that forwarded the request. */
  reply(via: Via, reply: Reply): void {
    const { board, boards, wire } = this.#settings;
    if (!isForwarded(via)) {
      wire.reply(via, reply);
      return;
    }
    const to = boards[-1 - via];
    assertInvariant(to !== undefined, "a negative route is that of a board", () => `route ${via}`);
    if (to === board) wire.forwardReply?.(reply);
    else wire.send(to, { type: "forwardReply", from: this.#raft.id, to, reply });
  }
}

/** Whether a route leads to a board's gateways, which may be this board's own. */
export function isForwarded(via: Via): boolean {
  return via < 0;
}
