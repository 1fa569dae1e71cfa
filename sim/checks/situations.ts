/**
 * Situations: states of a cluster in which the rules of Raft matter most, and which a run reaches only by chance.
 * Campaigns count them, because a campaign that never reached one has not tested the rules for it.
 */

/** All situations that the world recognizes. */
export const situations = [
  "a board leads again",
  "two boards lead at the same time",
  "a new leader finds other entries at a follower",
  "a shorter log of a later term wins a vote",
  "an election during a joint configuration",
  "a change of members is taken back",
  "entries of an earlier term are committed with a later one",
  "a leader commits what its own disk does not hold yet",
  "a truncation overtakes a save",
  "a snapshot replaces entries of another leader",
  "a power cut takes entries away",
  "a board restarts in a term in which it voted",
  "a leader with a lease hands over",
  "a leader hands over to the cache's leader",
  "a read arrives before its entries are applied",
  "a repeated request gets its first answer",
  "a snapshot replaces a longer log",
  "a command is too large",
  "uncommitted bytes reach their limit",
  "pending reads reach their limit",
  "a client has used up its share",
  "an append reaches its limit of bytes",
  "bytes in flight reach their limit",
  "a learner lags too far to become a voter",
  "a backlog is applied in several steps",
  "the log in memory reaches its limit",
  "the state reaches its quota",
] as const;

/** The name of a situation. */
export type Situation = (typeof situations)[number];
