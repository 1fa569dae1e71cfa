/** The formats that a gateway may log while a cluster is being updated. */

import { identityFormat } from "../cluster-identity.ts";
import type { GatewayHost } from "./gateway.ts";

/** Whether all members read format 4. Until then, commands must have their form of format 3. */
export function hasFormat4(host: Pick<GatewayHost, "membersFormat">): boolean {
  return (host.membersFormat?.() ?? 4) >= 4;
}

/** Whether all members read format 6, and the cluster has its identity. */
export function hasFormat6({ founding, membersFormat }: Pick<GatewayHost, "founding" | "membersFormat">): boolean {
  return (founding?.() ?? null) !== null && (membersFormat?.() ?? identityFormat) >= identityFormat;
}
