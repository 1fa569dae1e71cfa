/** Launches the agents on all boards of a run, waits for their connections, and ends them. */

import { randomBytes, randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import { benchCommand } from "../../base/advice.ts";
import { BenchFailure, type ExperimentBench } from "../../base/bench.ts";
import { patient, slowAdvice } from "../../base/patience.ts";
import { listed } from "../../base/words.ts";
import { returnWithinUs } from "../../bench/bench-driver.ts";
import { realTime, waitUntil } from "../../bench/time.ts";
import { adapterInitOf } from "../clients/http/adapter-init.ts";
import { drawnKinds } from "../plan/faults/nemesis.ts";
import { clientNodesOf, patienceUsOf, type RunSettings } from "../plan/settings.ts";
import type { KernelGuard } from "../programs/guard/kernel-guard.ts";
import { sitecustomize } from "../programs/python.ts";
import type { BoardBacking } from "./board-backing.ts";
import type { NetworkSetup, Shipment } from "./protocol.ts";
import { RemoteNode, type RemoteParts } from "./remote-node.ts";
import type { Waiting } from "./waiting.ts";

/** What the cluster needs of its run. */
export type RemoteClusterParts = Waiting &
  RemoteParts & {
    readonly bench: ExperimentBench;
    readonly program: Shipment;
    readonly backing: BoardBacking | null;
    networkOf(board: string): NetworkSetup | null;
    guardOf(board: string): KernelGuard | null;
    /** Called with a sentence that the user must see. */
    warn(sentence: string): void;
  };

/** Numbers that neither Debian nor systemd gives to users. Each node needs its own, since Linux limits processes by user. */
const userIds = { first: 60_578, count: 600 } as const;
const connectUsMax = 30_000_000;
/** How long boards may take to send their records after an early end. A link negotiates for up to 5 s. */
const collectUsMax = 10_000_000;

/** The nodes of one run, one on each board. */
export class RemoteCluster {
  readonly names: readonly string[];
  readonly nodes: readonly RemoteNode[];
  readonly #parts: RemoteClusterParts;

  constructor(settings: RunSettings, parts: RemoteClusterParts) {
    const { workload, workloadSettings, scheduled } = settings;
    const { bench, sites, program, backing, networkOf, guardOf, nowUs, onRecord, onLoss } = parts;
    this.#parts = parts;
    this.names = bench.bench.boards.map(({ name }) => name);
    const run = randomBytes(6).toString("hex");
    const setup = workload.setup?.(this.names, workloadSettings) ?? null;
    const { readinessRequest: request } = workload;
    const readiness = request && { request, timeoutUs: patienceUsOf(settings) };
    const firstUser = randomInt(userIds.count);
    this.nodes = this.names.map((name, index) => {
      const userId = userIds.first + ((firstUser + index) % userIds.count);
      return new RemoteNode(
        name,
        {
          run,
          program,
          sitecustomize: readFileSync(sitecustomize, "utf8"),
          userId,
          isRemote: sites.remote !== null,
          mustConfine: bench.kind !== "local",
          setup,
          readiness: clientNodesOf(settings).includes(name) ? readiness : undefined,
          initFields: adapterInitOf(settings, name),
          faults: [...drawnKinds(settings), ...scheduled.map(({ fault }) => fault.kind)],
          network: networkOf(name),
          backing: backing?.setupOf(name) ?? null,
          guard: guardOf(name),
        },
        { sites, nowUs, onRecord, onLoss },
      );
    });
  }

  get disconnected(): readonly string[] {
    return this.nodes.filter(({ isConnected }) => !isConnected).map(({ name }) => name);
  }

  /** Starts the agents, but not their programs, and waits until all are connected. @throws {UserError} if one fails */
  async launch(): Promise<void> {
    const { until } = this.#parts;
    const launches = await Promise.allSettled(this.nodes.map((node) => node.launch()));
    const isGuarded = this.names.every((name) => this.#parts.guardOf(name) !== null);
    for (const launch of launches) {
      if (launch.status === "rejected") throw launch.reason;
      if (launch.value !== null && !isGuarded) this.#parts.warn(unconfinedWarning(launch.value));
    }
    if (!(await until(() => this.disconnected.length === 0, patient(connectUsMax)))) {
      throw new BenchFailure(
        `The brokers pass no messages for your own nodes on ${listed(this.disconnected)}. Is every cable in? "${benchCommand("doctor")}" ` +
          "checks that. Brokers of an earlier release refuse these messages: update them, or write Mosquitto's rules again.",
      );
    }
  }

  /** Waits until a condition holds while all nodes are connected. A cable may still be pulled at any time. */
  async awaitConnections(condition: () => boolean): Promise<void> {
    const { until } = this.#parts;
    const isConnected = () => this.disconnected.length === 0;
    do {
      if (!(await until(isConnected, connectUsMax / 3))) {
        this.#parts.warn(`Waiting for the records of ${listed(this.disconnected)}. Plug in all cables.`);
      }
      if (!(await until(isConnected, returnWithinUs()))) {
        throw new BenchFailure(
          `${listed(this.disconnected)} did not connect again after the faults. Is every cable in? ${slowAdvice()}`,
        );
      }
      await until(() => condition() || !isConnected());
    } while (!isConnected());
  }

  /** Waits for the last records of agents that were ordered to leave. Missing records are reported to `onLoss`. */
  async awaitLastRecords(): Promise<void> {
    const isComplete = () => this.nodes.every(({ hasAgent }) => !hasAgent);
    if (await waitUntil(isComplete, patient(collectUsMax), realTime)) return;
    const missing = this.nodes.filter(({ hasAgent }) => hasAgent).map(({ name }) => name);
    this.#parts.onLoss(`The last records of ${listed(missing)} did not arrive.`);
  }

  /** Ends the agents, and warns of those that are cut off. */
  async close(): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.#close(node)));
  }

  async #close(node: RemoteNode): Promise<void> {
    if (await node.close()) return;
    this.#parts.warn(`${node.name} is cut off. Your program there ends when its cable is back, or after 16 minutes.`);
  }
}

function unconfinedWarning(why: string): string {
  return `Your program is not confined (${why}). It runs as your user, and can reach your files, the network, and the boards' data.`;
}
