/**
 * Orders from a bench of local processes to a board, sent over the channel between parent and child. They simulate
 * faults of the disk, the clock and the board's broker. A board accepts them only if it was started with `--orders`.
 */

/** An order to a board. */
export type Order =
  | { readonly type: "setDisk"; readonly condition: DiskCondition }
  /** Sets the drift of both clocks in parts per million. Positive: they run fast. */
  | { readonly type: "setClockDrift"; readonly driftPpm: number }
  /** Moves the wall clock forward; negative: back. */
  | { readonly type: "jumpClock"; readonly byUs: number }
  /** Stops or starts the broker in the board's process. */
  | { readonly type: "stopBroker" | "startBroker" };

/** `slow`: each flush takes at least `flushUs`. `stalled`: no operation completes. `full`: writes fail. */
export type DiskCondition =
  { readonly kind: "healthy" | "stalled" | "full" } | { readonly kind: "slow"; readonly flushUs: number };

/** A board's messages to its parent. */
export type OrderReport =
  /** The board has started. `brokerPort` is the port of the broker in its process, if any. */
  | { readonly type: "started"; readonly brokerPort: number | null }
  /** An order was executed. */
  | { readonly type: "done"; readonly order: Order["type"] }
  /** See `GatewayHost.onLack`. */
  | { readonly type: "lack"; readonly lack: string; readonly isGuess: boolean };
