/** ZooKeeper on the simulated boards. */

import { zookeeper } from "../../../../../device/gateway/zookeeper/protocol.ts";
import type { Offer } from "./offer.ts";

/** As in ZooKeeper, a read may be stale unless it follows a `sync`. */
export function loadOffer(): Offer {
  return { service: "zookeeper", machines: [], createGateway: (host) => zookeeper.create(host, zookeeper.defaults) };
}
