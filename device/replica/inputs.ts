/** What each input does to the parts of a replica. `Replica` executes the effects afterwards. */

import { boardOf } from "../transport/message-codec.ts";
import type { JoinRequest, PeerMessage, Request } from "../transport/protocol.ts";
import type { BoardId } from "./identity.ts";
import { answerJoin } from "./members.ts";
import type { Running } from "./running.ts";

/** Handles expired deadlines. */
export function onWake({ settings, raft, joining, upkeep }: Running): void {
  const nowUs = settings.clock.monotonicUs();
  raft.tick(nowUs);
  joining.wake(nowUs);
  upkeep.wake(nowUs);
}

/** Passes a message from another board to the part that handles it. */
export function onMessage(running: Running, message: PeerMessage): void {
  const { settings, raft, joining, requests, commitNotices, forwarding } = running;
  switch (message.type) {
    case "join":
      onJoin(running, message);
      return;
    case "joinOffer":
      joining.accept(message);
      return;
    case "forward":
      // With pull, the leader answers every parked fetch when the commit index moves.
      if (settings.options.raft.replication === "push")
        commitNotices.requested(message.from, settings.clock.monotonicUs());
      requests.handle(message.request, forwarding.viaOf(boardOf(message.from)));
      return;
    case "forwardReply":
      settings.wire.forwardReply?.(message.reply);
      return;
    default:
      if ("commit" in message) running.announcedCommit = Math.max(running.announcedCommit, message.commit);
      raft.step(message);
  }
}

function onJoin({ settings, raft }: Running, request: JoinRequest): void {
  const { wire, options, clock, memberRules: rules } = settings;
  const terms = { nowUs: clock.monotonicUs(), offerValidUs: options.raft.electionTimeoutMinUs, rules };
  const offer = answerJoin(raft, request, terms);
  if (offer !== null) wire.send(boardOf(offer.to), offer);
}

/** Handles a request of this board's own client. */
export function onForward({ forwarding, requests }: Running, request: Request): void {
  forwarding.forward(request, requests);
}

/** Forgets the leader if its board is gone. */
export function onBoardGone({ raft }: Running, board: BoardId): void {
  if (raft.leader !== null && boardOf(raft.leader) === board) raft.forgetLeader(raft.leader);
}
