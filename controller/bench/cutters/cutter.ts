/** The interfaces of cutters and power sources, which every driver implements. */

import type { Cable } from "../../../hardware/bench.ts";
import type { CutDirection } from "../../../sim/network/network-types.ts";
import { BenchFailure } from "../../base/bench.ts";
import { asOneLine } from "../../base/terminal.ts";

/**
 * An open cutter, created by `openCutter`.
 *
 * Every call ends soon after its signal is aborted. If the device is slow, faulty or missing, it rejects with a
 * `CutterFailure`, and a later call tries again. The caller makes one call at a time to each device, except `hasLink`:
 * see `LeaseKeeper`.
 */
export type OpenCutter = {
  /** The cutter's name on the bench. */
  readonly name: string;
  /** Whether the device heals a cut when its lease expires, even if the controller has died. */
  readonly healsByItself: boolean;
  /** Whether it can cut one direction of a cable alone. */
  readonly cutsOneWay: boolean;
  /**
   * Cuts a cable; resolves when the device confirms it. If the cable is already cut, renews the lease and changes the
   * direction.
   *
   * @param leaseMs the time without renewal after which a device with `healsByItself` heals the cable
   * @throws {CutterFailure} if the device cannot cut it, or does not confirm it
   */
  cut(cable: Cable, direction: CutDirection, leaseMs: number, signal: AbortSignal): Promise<void>;
  /** Heals a cable; resolves when the device confirms it. */
  heal(cable: Cable, signal: AbortSignal): Promise<void>;
  /** Reads the state of a cable from the device. */
  read(cable: Cable, signal: AbortSignal): Promise<CircuitState>;
  /**
   * Whether the cable has a link to a running device at the other end. Undefined if the device cannot detect links. Called
   * repeatedly.
   *
   * @throws {CutterFailure} if the device does not answer
   */
  readonly hasLink?: (cable: Cable, signal: AbortSignal) => Promise<boolean>;
  /**
   * Whether the cut of a cable has also taken the power of the machine at its end: a sentence if so, otherwise `null`. Undefined
   * if the device supplies no power.
   */
  readonly lostPower?: (cable: Cable, signal: AbortSignal) => Promise<string | null>;
  /** Reads the identity of the device, for people who set up the bench. May write a state that the device already has. */
  identify(signal: AbortSignal): Promise<CutterIdentity>;
  /** Closes the connection to the device. No calls may follow. Does not heal cables. */
  close(): Promise<void>;
};

/** The state of a cable: whole, or cut in these directions. */
export type CircuitState = "whole" | CutDirection;

/** The identity of a device. */
export type CutterIdentity = {
  /** Product, version and name in one line. */
  readonly device: string;
  /** Limitations that a user should know, such as: it does not heal by itself. */
  readonly remarks: readonly string[];
};

/** A cutter that can also withhold the messages from one board to another, without a cable between them. */
export type PairCutter = OpenCutter & {
  /** Withholds messages; resolves when the broker of `to`'s inbox confirms it. Another call renews the lease. */
  withhold(from: string, to: string, leaseMs: number): Promise<void>;
  deliver(from: string, to: string): Promise<void>;
  /** Reads from the brokers which messages they withhold now. */
  readPairs(): Promise<readonly BoardPair[]>;
};

/** The messages from one board to another. */
export type BoardPair = { readonly from: string; readonly to: string };

/**
 * Switches the power of boards. Switching a board off crashes it, but does not cut its cable. Called like `OpenCutter`, but
 * keeps no connection.
 */
export type OpenPowerSource = {
  readonly name: string;
  /** Switches an outlet; resolves when the device confirms it. @throws {CutterFailure} */
  turn(channel: string, to: "on" | "off", signal: AbortSignal): Promise<void>;
  /** Reads the state from the device. */
  isOn(channel: string, signal: AbortSignal): Promise<boolean>;
  identify(signal: AbortSignal): Promise<CutterIdentity>;
};

/** A device is missing, does not answer, or does not do what was requested. The message says what to do. */
export class CutterFailure extends BenchFailure {
  /** The message often quotes a device or a tool, so its lines are joined. */
  constructor(message: string, options?: ErrorOptions) {
    super(asOneLine(message), options);
  }
}
