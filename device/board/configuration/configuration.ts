/** The type of a board's configuration. */

import type { PortsConfiguration } from "./enabled-ports.ts";
import type { ReplicaChoices } from "./replica-options.ts";

/** A state that an LED can show. */
export type LedSignal = "leader" | "follower" | "candidate" | "cutOff" | "broken";

/** A board's configuration, validated and with all defaults. */
export type BoardConfiguration = PortsConfiguration & {
  /** The board's name. */
  readonly board: string;
  readonly cluster: string;
  /** The folder for its log, its flight recorder and its lock. */
  readonly data: string;
  /** All possible boards of the cluster, including this one. `inbox` is the broker from which the board receives. */
  readonly boards: readonly { readonly name: string; readonly inbox: string }[];
  /** The first voters of the cluster. */
  readonly founders: readonly string[];
  /** All brokers. URLs are `mqtt://host:port`, or `mqtts://host:port` with keys. */
  readonly brokers: readonly { readonly name: string; readonly url: string }[];
  /** The broker that runs in this board's process, if any. */
  readonly serves: {
    readonly broker: string;
    readonly host: string;
    readonly port: number;
    readonly webSocketPort: number | null;
  } | null;
  readonly timing: ReplicaChoices["timing"];
  readonly raft: ReplicaChoices["raft"];
  /** The largest state, in megabytes of heap. Missing: about a third of the heap that the board may use. */
  readonly quotaMegabytes?: number | undefined;
  /** Whether a board with a damaged log joins again by itself, as a new member. Otherwise it waits for an operator. */
  readonly rejoinAfterDamage: boolean;
  /** Paths of PEM files; `null`: no TLS, and brokers on loopback only. */
  readonly keys: { readonly authority: string; readonly certificate: string; readonly privateKey: string } | null;
  /** The port for Prometheus, on loopback; `null`: no metrics; 0: any free port. */
  readonly metricsPort: number | null;
  readonly logLevel: "trace" | "debug" | "info" | "warn" | "error" | "silent";
  /** Whether the machine's wall clock is known to be right. Without this, it is once a time server has set it. */
  readonly trustsClock?: boolean | undefined;
  /** The network interfaces whose carrier is watched; empty: all wired ones. */
  readonly interfaces: readonly string[];
  /**
   * LEDs for the board's state, by their names in `/sys/class/leds`. With `shows`, an LED is lit while the board is in
   * that state; without, it shows all states as patterns.
   */
  readonly leds: readonly { readonly name: string; readonly shows: LedSignal | null }[];
  /** The serial line to which the board writes its status, such as `/dev/serial0`; `null`: none. */
  readonly console: string | null;
};
