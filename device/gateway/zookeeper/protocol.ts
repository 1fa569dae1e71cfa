/** ZooKeeper's protocol, as boards and benches see it. */

import { Tree } from "../../machine/tree/index.ts";
import type { Gateway, GatewayHost, Protocol } from "../gateway.ts";
import { ZooKeeperGateway } from "./gateway.ts";
import type { GatewaySettings } from "./settings.ts";

/** The settings under `zookeeper` in `board.yaml`, besides the address. */
export type ZooKeeperSettings = {
  /** Whether reads see all that was committed before them. Otherwise they see this board's state. */
  readonly linearizableReads: boolean;
};

/** The entry in the list of protocols. */
export const zookeeper: Protocol<ZooKeeperSettings, "zookeeper"> = {
  name: "zookeeper",
  title: "ZooKeeper clients",
  port: 2_181,
  defaults: { linearizableReads: false },
  create: createGateway,
};

/** Creates the gateway of a board. Only the simulator sets `limits` and `rules`. */
export function createGateway(
  { machine, createSecret, ...host }: GatewayHost,
  settings: Pick<GatewaySettings, "linearizableReads" | "limits" | "rules">,
): Gateway {
  const emptyTree = new Tree();
  const tree = (): Tree => {
    const current = machine("tree");
    return current instanceof Tree ? current : emptyTree;
  };
  return new ZooKeeperGateway({ ...settings, ...host, tree, createPassword: createSecret });
}
