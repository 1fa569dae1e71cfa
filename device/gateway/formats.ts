/** The formats that a gateway may log while a cluster is being updated. */

import type { GatewayHost } from "./gateway.ts";

/** Whether all members read format 4. Until then, commands must have their form of format 3. */
export function hasFormat4(host: Pick<GatewayHost, "membersFormat">): boolean {
  return (host.membersFormat?.() ?? 4) >= 4;
}
