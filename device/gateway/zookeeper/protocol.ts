/** ZooKeeper's protocol, as boards and benches see it. */

import { Tree } from "../../machine/tree/index.ts";
import type { Protocol } from "../gateway.ts";
import { ZooKeeperGateway } from "./gateway.ts";

/** The settings under `zookeeper` in `board.yaml`, besides the address. */
export type ZooKeeperSettings = {
  /** Whether reads see all that was committed before them. Otherwise they see this board's state. */
  readonly linearizableReads: boolean;
};

/** The entry in the list of protocols. */
export const zookeeper: Protocol<ZooKeeperSettings, "zookeeper"> = {
  name: "zookeeper",
  title: "ZooKeeper's clients",
  port: 2_181,
  defaults: { linearizableReads: false },
  create({ machine, createSecret, ...host }, { linearizableReads }) {
    const emptyTree = new Tree();
    const tree = (): Tree => {
      const current = machine("tree");
      return current instanceof Tree ? current : emptyTree;
    };
    return new ZooKeeperGateway({ ...host, tree, createPassword: createSecret, linearizableReads });
  },
};
