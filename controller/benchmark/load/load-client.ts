/** The client interface of the load process, for all clusters. */

/** A client that retries an operation until it is acknowledged, or a deadline ends. */
export type LoadClient = {
  /** Resolves when the write is acknowledged, with a text that identifies the leader, or `null` if it is unknown. */
  write(key: string, value: string): Promise<string | null>;
  /** `null` if the key is absent. Linearizable, except over ZooKeeper's protocol. */
  read(key: string): Promise<string | null>;
  close(): Promise<void>;
};

/** The addresses of the cluster. */
export type LoadTarget =
  | {
      readonly kind: "adrift";
      readonly cluster: string;
      readonly brokers: readonly string[];
      readonly inFlightMax: number;
    }
  /** The client begins with the first endpoint, which should be the leader's, and tries the next after `attemptMs`. */
  | { readonly kind: "etcd"; readonly endpoints: readonly string[]; readonly attemptMs: number }
  /** Servers or boards that speak ZooKeeper's protocol. The client begins with the first, which should be a follower. */
  | { readonly kind: "zookeeper"; readonly endpoints: readonly string[] };
