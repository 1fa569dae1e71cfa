/** What the event log's gateway needs from its board. */

import type { StoringHost } from "../gateway.ts";

/** `machine("topics")` must be a `TopicsMachine`, and `machine("groups")` a `GroupsMachine`. */
export type KafkaHost = StoringHost;

/** Whether all members read format 4. Until then, commands must have their form of format 3. */
export function hasFormat4(host: Pick<KafkaHost, "membersFormat">): boolean {
  return (host.membersFormat?.() ?? 4) >= 4;
}
