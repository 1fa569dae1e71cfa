/**
 * Separates the keys of runs on the same rack. A history must begin with absent keys, so each run's keys have a unique prefix, and
 * are deleted at its end.
 */

import type { BenchClient, ExperimentBench, ExperimentWorkload } from "../../base/bench.ts";

/** Adds the prefix to keys, and deletes them. */
export class RunKeys {
  readonly #prefix: string;
  readonly #cluster: Pick<ExperimentBench, "connectClient">;
  readonly #used = new Set<string>();
  #workload: ExperimentWorkload | null = null;

  /** @param run a name that is unique among the cluster's runs */
  constructor(run: string, cluster: Pick<ExperimentBench, "connectClient">) {
    this.#prefix = `run-${run}/`;
    this.#cluster = cluster;
  }

  /** Connects a client that adds the prefix to all keys. */
  async connectClient(name: string, workload: ExperimentWorkload): Promise<BenchClient> {
    this.#workload = workload;
    const client = await this.#cluster.connectClient(name, workload);
    return {
      perform: (operation) => {
        const key = `${this.#prefix}${operation.key}`;
        if (operation.op !== "read") this.#used.add(key);
        return client.perform({ ...operation, key });
      },
      close: () => client.close(),
    };
  }

  /** Deletes the run's keys. If the cluster does not answer they stay, which does no harm. */
  async clear(): Promise<void> {
    if (this.#workload === null) return;
    const client = await this.#cluster.connectClient("sweeper", this.#workload).catch(() => null);
    for (const key of client === null ? [] : this.#used) {
      const outcome = await client?.perform({ op: "delete", key });
      if (outcome?.type !== "ok") break;
    }
    await client?.close();
  }
}
