/** What each input does to the parts of a replica. `Replica` executes the effects afterwards. */

import { LostEntries } from "../raft/index.ts";
import { isFromLeader } from "../raft/messages.ts";
import { boardOf } from "../transport/message-codec.ts";
import type { JoinRequest, PeerMessage, Request } from "../transport/protocol.ts";
import type { Stamp } from "../transport/stamp.ts";
import type { BoardId } from "./identity.ts";
import { answerJoin } from "./members.ts";
import type { Running } from "./running.ts";

/** Handles expired deadlines. */
export function onWake({ settings, raft, joining, upkeep, guard }: Running): void {
  const nowUs = settings.clock.monotonicUs();
  guard.doubts.wake(nowUs);
  raft.tick(nowUs);
  joining.wake(nowUs);
  upkeep.wake(nowUs);
}

/** A message with its sender's stamp: see `Replica.receive`. */
type Stamped = { readonly message: PeerMessage; readonly stamp: Stamp };

/** Checks the data directory of a message's sender, and then handles the message. */
export function onStampedMessage(running: Running, { message, stamp }: Stamped): void {
  const { raft, guard } = running;
  // Two restored boards would otherwise answer each other's notices for ever.
  if (message.type === "wentBack") {
    guard.wentBack(message, stamp);
    return;
  }
  if (!guard.admits(message, stamp)) return;
  const isFromOwnLeader = "term" in message && isFromLeader(message) && message.term >= raft.term;
  if (isFromOwnLeader && message.to === raft.id && !guard.doubts.exist) guard.identity.follow(stamp.founding);
  onMessage(running, message, stamp.life);
}

/** Passes a message from another board to the part that handles it. `life`: that of the sender's stamp. */
export function onMessage(running: Running, message: PeerMessage, life = 0): void {
  const { settings, raft, guard, joining, requests, commitNotices, forwarding } = running;
  if (guard.doubts.exist) {
    guard.doubts.receive(message);
    return;
  }
  switch (message.type) {
    case "join":
      onJoin(running, message);
      return;
    case "joinOffer":
      joining.accept(message);
      return;
    case "wentBack":
      return;
    case "forward": {
      const via = forwarding.viaOf(boardOf(message.from));
      // With pull, the leader answers every parked fetch when the commit index moves.
      if (settings.options.raft.replication === "push") commitNotices.requested(message.from, via, message.request);
      requests.handle(message.request, via);
      return;
    }
    case "forwardReply":
      settings.wire.forwardReply?.(message.reply);
      return;
    default:
      if ("commit" in message) running.announcedCommit = Math.max(running.announcedCommit, message.commit);
      if (message.type === "timeoutNow") running.handover.chosen(message.term + 1);
      try {
        raft.step(message);
      } catch (error) {
        if (!(error instanceof LostEntries)) throw error;
        guard.doubts.add(raft.id, boardOf(message.from), { life, detail: error.detail, isContested: false });
      }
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
export function onBoardGone({ raft, guard }: Running, board: BoardId): void {
  guard.gone(board);
  if (raft.leader !== null && boardOf(raft.leader) === board) raft.forgetLeader(raft.leader);
}
