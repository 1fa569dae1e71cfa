/** What the event log's gateway needs from its board. */

import type { StoringHost } from "../gateway.ts";

/** `machine("topics")` must be a `TopicsMachine`, and `machine("groups")` a `GroupsMachine`. */
export type KafkaHost = StoringHost;
