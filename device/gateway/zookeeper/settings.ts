/** The settings, limits and effects of a gateway. */

import type { Tree } from "../../machine/tree/index.ts";
import type { Random } from "../../random.ts";
import type { Request } from "../../transport/protocol.ts";
import type { GatewayRules } from "./rules.ts";

/** A board's role in the cluster, as its clients may see it. */
export type Standing = "leader" | "follower" | "none";

/** What only the gateway's host can measure, for the commands `mntr` and `dirs`. */
export type HostFigures = {
  /** Further lines of `mntr`, by their names without `zk_`. */
  monitored(): Readonly<Record<string, number>>;
  /** The size of the log and the snapshots on the disk. */
  diskBytes(): number;
};

/** Settings of a gateway. */
export type GatewaySettings = {
  /** This gateway's client name in the cluster. It must be different after each start. */
  readonly name: string;
  /** The current tree of this board. */
  readonly tree: () => Tree;
  readonly random: Random;
  /** Creates a secret of 32 hexadecimal digits, with which a client can resume its session. */
  readonly createPassword: () => string;
  /** This board's role in the cluster, for the commands `srvr` and `mntr`. */
  readonly standing: () => Standing;
  /** Whether each read waits until this board has applied all earlier commits. Default: only `sync` does. */
  readonly linearizableReads?: boolean;
  /**
   * Whether a connection would have too much unsent output with `furtherBytes` more. Its requests then wait for a later
   * `drain`. Default: never.
   */
  readonly isCongested?: (connection: number, furtherBytes: number) => boolean;
  /** Whether the host has time for another read in this turn. If not, reads wait for a later `drain`. Default: always. */
  readonly hasTime?: () => boolean;
  /** Default: none. */
  readonly figures?: HostFigures;
  readonly limits?: Partial<GatewayLimits>;
  /** Default: the correct rules. */
  readonly rules?: GatewayRules;
};

/** The limits of a gateway. */
export type GatewayLimits = {
  /** The maximum length of a client's frame. A real server has the same limit, and clients rely on it. */
  readonly frameBytesMax: number;
  /** The range of the timeouts that a client can get. */
  readonly sessionTimeoutMsMin: number;
  readonly sessionTimeoutMsMax: number;
  /** The interval between reports of active sessions. */
  readonly reportEveryUs: number;
  /** The maximum number of commands in flight, and the approximate size of a command with several requests. */
  readonly commandsMax: number;
  readonly commandBytesMax: number;
  /** The approximate size of all commands in flight. A single one may exceed it. */
  readonly inFlightBytesMax: number;
  /** The gateway stops reading from a connection that has this many unanswered requests. */
  readonly requestsMax: number;
};

/** The default limits: the timeouts match a ZooKeeper server with a tick time of 2 s. */
export const gatewayLimits: GatewayLimits = {
  frameBytesMax: 1_048_575,
  sessionTimeoutMsMin: 4_000,
  sessionTimeoutMsMax: 40_000,
  reportEveryUs: 50_000,
  commandsMax: 8,
  commandBytesMax: 128 * 1_024,
  inFlightBytesMax: 1_024 * 1_024,
  requestsMax: 2_000,
};

/** What the gateway's host must do. */
export type GatewayEffects = {
  /** Bytes to send to clients, in this order. */
  readonly send: readonly { readonly connection: number; readonly bytes: Uint8Array }[];
  /** Connections to close after that. */
  readonly close: readonly number[];
  /** Requests to the leader. */
  readonly requests: readonly Request[];
};
