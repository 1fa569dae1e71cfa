/** What a user can choose to measure. The command line loads only this file of the benchmark. */

/** The parts of the benchmark, which can be run separately. */
export const partNames = ["start", "writes", "reads", "kill", "cut"] as const;

/** One of `partNames`. */
export type PartName = (typeof partNames)[number];

/** The names of the peers. `push` is Adrift itself: the measured boards then use pull replication. */
export const peerNames = ["etcd", "zookeeper", "redis", "kafka", "push"] as const;

/** One of `peerNames`. */
export type PeerName = (typeof peerNames)[number];

/** The layouts of brokers: one for all boards, or one on each board for its inbox. */
export const layouts = ["one-broker", "inbox-per-board"] as const;

/** One of `layouts`. */
export type Layout = (typeof layouts)[number];
