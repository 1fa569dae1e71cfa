/** The history of simulated clients, in the format of `history.jsonl`. */

import type { Json } from "../../device/json.ts";

/** One event of a history (see "Files" in the architecture page). */
export type HistoryEvent = {
  readonly process: string;
  readonly type: "invoke" | "ok" | "fail" | "info";
  readonly op: "read" | "write" | "cas" | "append" | "add" | "delete" | "send" | "poll" | "commit";
  readonly key: string;
  readonly value?: Json;
  /** Only for `ok`. */
  readonly result?: Json;
  /** The board whose reply completed the operation; absent after a timeout. */
  readonly board?: string;
  /** The fencing token of the lock under which the client acted, if any. */
  readonly token?: number;
  /** The number of the leader that answered or, on an invocation, of the client's latest one. A later leader's is higher. */
  readonly epoch?: number;
  /** The leader has confirmed that the operation is replicated. */
  readonly durable?: true;
  /** World time in microseconds since the start of the run. */
  readonly atUs: number;
};
