/** The systems that Adrift can be compared with. */

import type { Replication } from "../../hardware/model.ts";
import { UserError } from "../base/shell.ts";
import { type AdriftSettings, startAdrift } from "./adrift-cluster.ts";
import type { PeerName } from "./choices.ts";
import type { OwnComparison } from "./comparison.ts";
import type { Contestant, Protocol } from "./contestant.ts";
import { etcdVersion, startEtcd } from "./etcd-cluster.ts";
import { findKafka } from "./kafka/compare.ts";
import { findRedis } from "./redis/compare.ts";
import { startZooKeeper, zookeeperVersion } from "./zookeeper-cluster.ts";

/** An installed system. */
export type Peer = {
  /** The name with the version. */
  readonly title: string;
  /** The protocol of Adrift's clients in this comparison. */
  readonly protocol: Protocol;
  /** How clients of both systems connect, in one sentence. */
  readonly note: string;
  /** Set if the peer is Adrift itself: the replication of the boards beside it. */
  readonly against?: Replication;
  /** `like`: the settings of the boards beside it. */
  start(like: AdriftSettings): Promise<Contestant>;
};

/** Finds an installed peer. @throws {UserError} if it is not installed */
export function findPeer(name: PeerName): Peer | OwnComparison {
  const known = peers[name];
  if (typeof known === "function") return known();
  const { version, title, package: packageName, ...peer } = known;
  const installed = version();
  if (installed === null) {
    throw new UserError(
      `${title} is not installed. On Debian and Raspberry Pi OS, install it with "apt install ${packageName}"; or leave out --vs.`,
    );
  }
  return { ...peer, title: `${title} ${installed}` };
}

const peers = {
  etcd: {
    title: "etcd",
    package: "etcd-server",
    version: etcdVersion,
    protocol: "mqtt",
    note: "The peer has its default settings; clients ask its leader.",
    start: startEtcd,
  },
  zookeeper: {
    title: "ZooKeeper",
    package: "zookeeper",
    version: zookeeperVersion,
    protocol: "zookeeper",
    note: "Both serve the same client, node-zookeeper-client, which asks a follower; reads are local.",
    start: startZooKeeper,
  },
  redis: findRedis,
  kafka: findKafka,
  push: (): Peer => ({
    title: "push",
    protocol: "mqtt",
    note: "Both are Adrift with the same layout: ours with pull replication, the peer with push.",
    against: "pull",
    start: (like) => startAdrift({ ...like, replication: "push", historyFile: null }),
  }),
} as const;
