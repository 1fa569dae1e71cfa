/** The messages between the load process and its parent. */

import type { LoopResult, LoopSettings } from "./closed-loop.ts";
import type { LoadTarget } from "./load-client.ts";

/** An order to the load process, which answers each before it takes the next. */
export type LoadOrder =
  /** `historyFile` is `null` if no history is recorded. */
  | { readonly type: "connect"; readonly target: LoadTarget; readonly historyFile: string | null }
  | { readonly type: "loop"; readonly settings: LoopSettings }
  /** Write continuously, one operation after the other, until `endWriting`. */
  | { readonly type: "beginWriting"; readonly valueBytes: number }
  /** Return the acknowledged writes since `beginWriting`. */
  | { readonly type: "acknowledgements" }
  | { readonly type: "endWriting" }
  | { readonly type: "close" };

/** An acknowledged write. Times are in microseconds by the machine's monotonic clock. */
export type Acknowledgement = {
  readonly beganUs: number;
  readonly atUs: number;
  /** Identifies the leader; `null` if the protocol does not reveal it. */
  readonly leader: string | null;
};

/** The reply to an order. */
export type LoadAnswer =
  | { readonly type: "done" }
  | { readonly type: "loop"; readonly result: LoopResult }
  | { readonly type: "acknowledgements"; readonly all: readonly Acknowledgement[] }
  | { readonly type: "failed"; readonly error: string };

/** The machine's monotonic clock, the same in all its processes, in microseconds. */
export function monotonicUs(): number {
  return Number(process.hrtime.bigint() / 1_000n);
}
