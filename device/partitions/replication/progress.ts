/** What a partition's leader knows of each follower. */

/** A follower's progress, as reported by its fetches in this leader epoch. */
export type Progress = {
  /** The follower's board epoch in its last fetch; 0 before the first. */
  boardEpoch: number;
  /** The follower has the leader's records below this offset. */
  safeOffset: number;
  startOffset: number;
  /** When its last fetch arrived. At first, the start of the leadership. */
  fetchedUs: number;
  /** Whether its disk has the room to lead. */
  hasRoom: boolean;
  /** The latest time whose whole log the follower has. At first, the start of the leadership. */
  caughtUpUs: number;
  /** Whether it has reached a goal within the allowed lag. False at first, and from the tick at which it lags or is fenced. */
  isClose: boolean;
  /** The end of the leader's log at a later time. Under steady writes, a follower reaches only such past ends. */
  goal: { readonly offset: number; readonly atUs: number };
};
