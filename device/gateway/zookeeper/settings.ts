/** The settings and limits of a gateway. */

import type { Tree } from "../../machine/tree/index.ts";
import type { GatewayHost } from "../gateway.ts";
import type { GatewayRules } from "./rules.ts";

/** Settings of a gateway. Without the optional parts of a host, it is never congested and always has time. */
export type GatewaySettings = Pick<GatewayHost, "name" | "random" | "standing"> &
  Partial<Pick<GatewayHost, "isCongested" | "hasTime" | "figures" | "warn" | "onLack">> & {
    /** The current tree of this board. */
    readonly tree: () => Tree;
    /** Creates a secret of 32 hexadecimal digits, with which a client can resume its session. */
    readonly createPassword: () => string;
    /** Whether each read waits until this board has applied all earlier commits. Default: only `sync` does. */
    readonly linearizableReads?: boolean;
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
