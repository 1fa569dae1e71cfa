/** The systems that Adrift can be compared with. */

import type { Replication } from "../../hardware/model.ts";
import { installCommands } from "../base/packages.ts";
import { UserError } from "../base/shell.ts";
import { type AdriftSettings, startAdrift } from "./adrift-cluster.ts";
import type { PeerName } from "./choices.ts";
import type { OwnComparison } from "./comparison.ts";
import type { Contestant, Protocol, Purpose } from "./contestant.ts";
import { etcdClient, etcdVersion, startEtcd } from "./etcd-cluster.ts";
import { findKafka } from "./kafka/compare.ts";
import type { NativeClient } from "./load/load-program.ts";
import { findRedis } from "./redis/compare.ts";
import { startZooKeeper, zookeeperClient, zookeeperVersion } from "./zookeeper-cluster.ts";

/** An installed system. */
export type Peer = {
  /** The name with the version. */
  readonly title: string;
  /** The protocol of Adrift's clients in this comparison. */
  readonly protocol: Protocol;
  /** The method, and what in it favours either system. */
  readonly note: string;
  readonly client?: NativeClient;
  /** The number of warm-ups under the heaviest load before the first row, if one is not enough. */
  readonly firstWarmUps?: number;
  /** Set if the peer is Adrift itself: the replication of the boards beside it. */
  readonly against?: Replication;
  /** `like`: the settings of the boards beside it. */
  start(like: AdriftSettings, purpose: Purpose): Promise<Contestant>;
};

/** Finds an installed peer. @throws {UserError} if it is not installed */
export function findPeer(name: PeerName): Peer | OwnComparison {
  const known = peers[name];
  if (typeof known === "function") return known();
  const { version, title, package: packageName, ...peer } = known;
  const installed = version();
  if (installed === null) {
    throw new UserError(
      `${title} is not installed. Leave out --vs, or install it with ${installCommands(packageName)}.`,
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
    note: [
      "Clients ask etcd's leader. Adrift's client batches operations; etcd's sends a call for each.",
      "etcd keeps every revision in a database file, which counts as memory; boards keep only the latest values.",
      "For start and failover, etcd has pre-vote and the boards' election timeout of 300 ms instead of its default of 1 s.",
      "After a kill, etcd waits for that timeout; boards react to the closed connection, which a power cut would not give them.",
    ].join(" "),
    client: etcdClient,
    start: (_: AdriftSettings, purpose: Purpose) => startEtcd(purpose),
  },
  zookeeper: {
    title: "ZooKeeper",
    package: "zookeeper",
    version: zookeeperVersion,
    protocol: "zookeeper",
    note: [
      "Both serve the same client, with one session on a follower; reads are local.",
      "ZooKeeper is built for many sessions and cores, and a short warm-up understates it: the JVM compiles slowly.",
      "Its memory depends on the JVM's default heap size.",
      "After a kill, both react to closed connections, not to a timeout such as tickTime; ZooKeeper then waits 200 ms for further votes.",
    ].join(" "),
    client: zookeeperClient,
    firstWarmUps: 3,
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
