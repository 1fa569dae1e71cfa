/** Links with a limited speed, on which a packet waits for those before it. */

import type { NodeIndex } from "../kernel/topology.ts";

/** One direction of a machine's link. */
type Direction = { readonly bitsPerUs: number; freeAtUs: number };

/** The headers of MQTT, TCP, IP and Ethernet. */
const overheadBytes = 110;

/** The slow links of a network. All others carry any size at once. */
export class Bandwidth {
  readonly #links = new Map<NodeIndex, { readonly sending: Direction; readonly receiving: Direction }>();

  limit(node: NodeIndex, megabitsPerSecond: number): void {
    const idle = { bitsPerUs: megabitsPerSecond, freeAtUs: 0 };
    this.#links.set(node, { sending: { ...idle }, receiving: { ...idle } });
  }

  /** Sends a packet from `startUs` on. Returns when its last byte arrives. */
  carry(from: NodeIndex, to: NodeIndex, bytes: number, startUs: number): number {
    if (from === to) return startUs;
    let endUs = startUs;
    for (const direction of [this.#links.get(from)?.sending, this.#links.get(to)?.receiving]) {
      if (direction === undefined) continue;
      const durationUs = Math.ceil((8 * (bytes + overheadBytes)) / direction.bitsPerUs);
      direction.freeAtUs = Math.max(direction.freeAtUs, startUs) + durationUs;
      endUs = Math.max(endUs, direction.freeAtUs);
    }
    return endUs;
  }
}
