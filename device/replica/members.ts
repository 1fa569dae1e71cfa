/**
 * The leader's management of members. Boards join and become voters automatically, except those that an operator has
 * demoted or removed. The configuration lists these as `pinned`.
 */

import {
  type Configuration,
  type FollowerStatus,
  isJoint,
  isMember,
  type LogIndex,
  type MemberId,
  type Proposed,
  type Raft,
  type Target,
} from "../raft/index.ts";
import { boardOf, boardsOf } from "../transport/message-codec.ts";
import type { JoinOffer, JoinRequest, Offer } from "../transport/protocol.ts";
import { directoryRules } from "./data-directory/rules.ts";
import type { BoardId } from "./identity.ts";

/** The boards that an operator has removed. */
export function removedBoardsOf(configuration: Configuration): readonly BoardId[] {
  return configuration.pinned.filter((board) => !boardsOf(configuration).includes(board));
}

/** A follower never receives the entry that removes it, so another board's report counts like its own log. */
function isRemoved(byOwnLog: boolean, byReport: boolean): boolean {
  return byOwnLog || byReport;
}

/** A board may join unless an operator has removed it. A member that lost its disk may rejoin. */
function mayJoin(configuration: Configuration, board: BoardId): boolean {
  return !removedBoardsOf(configuration).includes(board);
}

/** A learner becomes a voter unless an operator has demoted it. */
function mayPromote(configuration: Configuration, board: BoardId): boolean {
  return !configuration.pinned.includes(board);
}

/**
 * An offer is valid for a short time and only until the next change of members. A delayed request, or one from an
 * earlier identity of the board, therefore cannot replace a member.
 */
function isOfferValid(offer: Offer, now: Offer, configurationIndex: LogIndex, validUs: number): boolean {
  return offer.term === now.term && now.atUs - offer.atUs <= validUs && configurationIndex <= offer.index;
}

/** The rules of membership. A mutant is a copy with one rule replaced. */
export const memberRules = { isRemoved, mayJoin, mayPromote, isOfferValid, ...directoryRules } as const;

/** The set of membership rules that a board uses. */
export type MemberRules = typeof memberRules;

/** The current time, the validity of offers, and the rules for answering a request to join. */
export type JoinContext = { readonly nowUs: number; readonly offerValidUs: number; readonly rules: MemberRules };

/**
 * Handles a request to join. The leader first sends an offer. By accepting it, the board proves that it is running now
 * under this identity. It then becomes a learner and replaces its earlier identity. Returns the offer to send, or
 * `null`.
 */
export function answerJoin(
  raft: Raft,
  { from: member, offer }: JoinRequest,
  { nowUs, offerValidUs, rules }: JoinContext,
): JoinOffer | null {
  const { configuration, configurationIndex, term, commitIndex } = raft;
  const isNeeded = raft.role === "leader" && !isMember(configuration, member);
  if (!isNeeded || !rules.mayJoin(configuration, boardOf(member))) return null;
  // An offer made during a change of members would be invalid at once. The board repeats its request later.
  if (configurationIndex > commitIndex) return null;
  const present: Offer = { term, index: commitIndex, atUs: nowUs };
  if (offer === null || !rules.isOfferValid(offer, present, configurationIndex, offerValidUs)) {
    return { type: "joinOffer", from: raft.id, to: member, offer: present };
  }
  const isOther = (other: MemberId): boolean => boardOf(other) !== boardOf(member);
  const learners = [...configuration.learners.filter(isOther), member];
  // The core refuses this during another change. The board then repeats its request.
  raft.changeMembers({ voters: configuration.voters.filter(isOther), learners });
  return null;
}

/** Promotes the learners that have caught up to voters. The core refuses this during another change. */
export function promoteLearners(raft: Raft, nowUs: number, activeWithinUs: number, rules: MemberRules): void {
  const { configuration } = raft;
  const candidates = configuration.learners.filter((learner) => rules.mayPromote(configuration, boardOf(learner)));
  if (candidates.length === 0 || isJoint(configuration)) return;
  const takesEntries = ({ sending, lastContactAt }: FollowerStatus): boolean =>
    sending === "replicate" && nowUs - lastContactAt < activeWithinUs;
  const promoted = raft
    .followers()
    .filter(
      (follower) => candidates.includes(follower.member) && takesEntries(follower) && raft.hasCaughtUp(follower.member),
    )
    .map(({ member }) => member);
  if (promoted.length === 0) return;
  const learners = configuration.learners.filter((learner) => !promoted.includes(learner));
  raft.changeMembers({ voters: [...configuration.voters, ...promoted], learners });
}

/**
 * Sets the members that an operator has chosen. The choice persists: learners are not promoted, and omitted boards
 * cannot rejoin. A new voter is a learner until it has caught up.
 */
export function setMembers(raft: Raft, { voters, learners }: Target): Proposed {
  const { configuration } = raft;
  const wanted = [...voters, ...learners].map(boardOf);
  const removed = [...boardsOf(configuration), ...configuration.pinned].filter((board) => !wanted.includes(board));
  const pinned = [...learners.map(boardOf), ...removed];
  const changed = raft.changeMembers({ voters, learners, pinned });
  const present = voters.filter((voter) => configuration.voters.includes(voter));
  const added = voters.filter((voter) => !present.includes(voter));
  // Do not remove a voter while its replacement has to catch up.
  const removesVoters = configuration.voters.some((voter) => !wanted.includes(boardOf(voter)));
  if (changed.ok || added.length === 0 || removesVoters) return changed;
  return raft.changeMembers({ voters: present, learners: [...learners, ...added], pinned });
}
