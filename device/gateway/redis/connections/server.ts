/** What the commands of a connection share. */

import type { ClosingCause } from "../../closing.ts";
import type { OnLack } from "../../gateway.ts";
import type { Backend, Pending } from "../backend.ts";
import type { Reply, Request } from "../resp/index.ts";
import type { CacheSettings } from "../settings.ts";
import type { Connection } from "./connection.ts";
import type { Subscriptions } from "./subscriptions.ts";

/** The version that clients see, unless the settings name another. Some of them select features by it. */
export const redisVersion = "7.2.0";

/** The board, as the commands of a connection see it. */
export type Server = {
  readonly board: string;
  /** Identifies this start of the board: 40 hexadecimal digits. */
  readonly runId: string;
  readonly clientsMax: number;
  readonly backend: Backend;
  readonly settings: CacheSettings;
  readonly connections: ReadonlyMap<number, Connection>;
  readonly subscriptions: Subscriptions;
  /** Since the board's start. */
  readonly counts: { connections: number; rejected: number; commands: number };
  /** The time of the current input, on the board's monotonic clock. */
  nowUs: number;
  /** See `GatewayHost.onLack`. */
  readonly onLack: OnLack | undefined;
  /** Gives a connection a turn: it may have output or work. */
  touch(connection: Connection): void;
  /** Closes a connection without its unsent output. */
  drop(connection: Connection, cause: ClosingCause): void;
};

/** Executes a request of the right arity. */
export type Run<Result = Reply> = (connection: Connection, request: Request, server: Server) => Result;

/** A command that needs no keys. `arity` is as in `Command`. */
export type ServerCommand = {
  readonly arity: number;
  /** Whether a subscriber may send it in RESP2. */
  readonly isForSubscribers?: true;
  /** Whether it checks the size of its requests itself. Others are limited to `limits.serverRequestBytes`. */
  readonly isUnlimited?: true;
} & (
  | { readonly inTransaction?: "queued"; readonly run: Run }
  /** `undefined`: it has added its replies itself. */
  | { readonly inTransaction: "runs" | "refused"; readonly run: Run<Reply | Pending | undefined> }
);

/** Commands by their names in lower case. A subcommand has a name such as `client|id`. */
export type ServerCommands = Readonly<Record<string, ServerCommand>>;
