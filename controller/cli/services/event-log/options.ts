/** The arguments of `adrift topics`, as they are parsed. */

import type { Address } from "../../../bench/running/event-log/ports.ts";
import type { ClientOptions } from "../../client/options.ts";

/** The choices for the first argument. */
export const actionNames = ["list", "create", "describe", "delete", "groups", "lag"] as const;

/** The first argument. */
export type Action = (typeof actionNames)[number];

/** The options of this command. Each `config` is `NAME=VALUE`, as it was typed. */
export type TopicsOptions = ClientOptions & {
  readonly partitions?: number;
  readonly replicas?: number;
  readonly config?: readonly string[];
  readonly address?: readonly Address[];
};
