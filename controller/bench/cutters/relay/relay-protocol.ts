/** The interface between the relay drivers and the protocols of relay boards. */

import type { CutterIdentity } from "../cutter.ts";
import type { SerialConnection } from "./serial-port.ts";

/**
 * How a kind of board is controlled: plain functions on its open port. They reject with an `Error` that names the reason, as
 * in "it does not answer".
 */
export type RelayProtocol = {
  readonly baudRate: number;
  /** The valid channels, and their name in messages. */
  readonly channels: { readonly min: number; readonly max: number; readonly what: string };
  readonly healsByItself: boolean;
  /** How long a board may need until it answers. Opening the port resets most boards. */
  readonly startMsMax: number;
  /** What to do after any failure. */
  readonly advice: string;
  /** Resolves when the board answers. @param channels those of the bench's cables, which are healed next */
  start(port: SerialConnection, signal: AbortSignal, channels: readonly number[]): Promise<void>;
  identify(port: SerialConnection, signal: AbortSignal): Promise<CutterIdentity>;
  /** Cuts with a relay, or heals if `leaseMs` is 0. Resolves like `isCut`, with the state after the change. */
  set(port: SerialConnection, channel: number, leaseMs: number, signal: AbortSignal): Promise<boolean | null>;
  /** Reads from the board whether a relay is energised; `null` if this board cannot report it. */
  isCut(port: SerialConnection, channel: number, signal: AbortSignal): Promise<boolean | null>;
};
