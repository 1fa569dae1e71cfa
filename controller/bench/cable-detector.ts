/** Determines from the boards' connections and carriers whether a cable is plugged in, so that a person need not confirm it. */

import { countSleep } from "../../device/broker/sleep-counter.ts";
import {
  type Bench,
  type Cable,
  controllerNode,
  type NodeName,
  type Port,
  reachability,
} from "../../hardware/bench.ts";
import type { BenchAction } from "../base/bench-action.ts";
import { losesLink } from "../experiment/devices.ts";
import { Carriers, type RecordingCluster } from "./carriers.ts";
import type { BoardTable } from "./cluster/board-table.ts";
import type { CircuitState } from "./cutters/cutter.ts";

type Connections = Pick<BoardTable, "isReached" | "isConnected">;

/** What the detector reads of a cluster. */
export type DetectedCluster = RecordingCluster & { readonly boards: Connections };

type Sources = { readonly connections: Connections; readonly carriers: Carriers };

/** A connection that depends on one cable. */
type Witness = { readonly machine: NodeName; readonly broker: Bench["brokers"][number] };

/** `bypassed`: the cable has no carrier, but a connection that should depend on it is up. */
type Sight = "whole" | "open" | "bypassed" | null;

/** What is known of one cable. */
type Watched = {
  readonly cable: Cable;
  readonly witnesses: readonly Witness[];
  /** Its ends at boards. */
  readonly ports: readonly Port[];
  sight: Sight;
  /** Whether its carriers have been read since its connections were last down; a promise while they are being read. */
  isRead: boolean | Promise<void>;
  /** The latest action on it. `null` at the start, and once it is whole after a heal. */
  commanded: "cut" | "heal" | null;
};

const lookEveryMs = 250;
/** After a longer gap between two looks, this machine has slept or stalled for long enough to lose connections. */
const gapMsMax = 1_000;
/** How long all connections may take to return once this machine is back. */
const reconnectMs = 10_000;
/** A short stall blinds only for a multiple of its length, so that a busy machine still detects cables. */
const blindPerGap = 4;

/**
 * The cables of a bench, as its boards show them. A cable is whole if a connection that depends on it is up, unless a board reports
 * that it has no carrier. It is open if all of these connections whose state is known are down, unless this machine is the cause.
 * If no connection depends on the cable alone, only the carrier counts.
 */
export class CableDetector {
  readonly #bench: Bench;
  readonly #nowMs: () => number;
  readonly #cables: ReadonlyMap<string, Watched>;
  /** The machines that the experiment has stopped. Their lost connections say nothing about cables. */
  readonly #stopped = new Map<NodeName, "stopped" | "starting">();
  #sources: Sources | null = null;
  #lookedAtMs = 0;
  /** Until then, lost connections may be due to this machine's sleep or its own link. */
  #blindUntilMs = Number.NEGATIVE_INFINITY;

  /** @param nowMs A clock that counts on while this machine sleeps. */
  constructor(bench: Bench, nowMs = clockWithSleep()) {
    this.#bench = bench;
    this.#nowMs = nowMs;
    this.#cables = new Map(bench.cables.map((cable) => [cable.name, watch(cable, bench)]));
  }

  /** Starts to observe a cluster. Until then, the state of all cables is unknown. @returns a function that stops it */
  observe(cluster: DetectedCluster): () => void {
    const carriers = new Carriers(cluster);
    this.#sources = { connections: cluster.boards, carriers };
    this.#lookedAtMs = this.#nowMs();
    const lookAtAll = (): void => {
      for (const cable of this.#cables.keys()) this.#lookAt(cable);
    };
    lookAtAll();
    const timer = setInterval(lookAtAll, lookEveryMs).unref();
    return () => {
      clearInterval(timer);
      carriers.close();
    };
  }

  /** Takes every action on the bench, before it is carried out. */
  note(action: BenchAction): void {
    if (action.kind === "cut" || action.kind === "heal") {
      const watched = this.#cables.get(action.cable);
      // At the end of a run, all cables are healed, including those that were never out.
      const isNeedless = action.kind === "heal" && watched?.commanded === null && watched.sight !== "bypassed";
      if (watched !== undefined && !isNeedless) watched.commanded = action.kind;
      return;
    }
    const change = changes[action.kind];
    const machine = "broker" in action ? this.#brokerNode(action.broker) : "board" in action ? action.board : undefined;
    if (change === undefined || machine === undefined) return;
    if (change === "stopped" || this.#stopped.has(machine)) this.#stopped.set(machine, change);
  }

  /** The state of a cable; `null` if nothing shows it. */
  readonly stateOf = ({ name }: Cable): CircuitState | null => {
    const sight = this.#lookAt(name);
    return sight === "open" || sight === "bypassed" ? "both" : sight;
  };

  /** The state for requests to a person. A bypassed cable that no action concerns is unknown, so the person is not asked for it. */
  readonly circuitSeen = (cable: Cable): CircuitState | null =>
    this.isBypassed(cable.name) && this.#cables.get(cable.name)?.commanded === null ? null : this.stateOf(cable);

  /** Whether a cable has no carrier, while connections that should depend on it are up. They may still time out. */
  isBypassed(cable: string): boolean {
    return this.#lookAt(cable) === "bypassed";
  }

  #lookAt(cable: string): Sight {
    const [watched, sources] = [this.#cables.get(cable), this.#sources];
    if (watched === undefined || sources === null) return null;
    const isBlind = this.#isBlind(sources.connections);
    watched.sight =
      watched.witnesses.length === 0
        ? this.#byCarrier(watched, sources)
        : this.#byConnections(watched, sources, isBlind);
    if (watched.sight === "whole" && watched.commanded === "heal") watched.commanded = null;
    return watched.sight;
  }

  #byCarrier({ cable, ports }: Watched, { carriers }: Sources): Sight {
    if (!losesLink(this.#bench, cable.name)) return null;
    const reports = ports.map((port) => carriers.at(port));
    if (reports.includes(false)) return "open";
    return reports.includes(true) ? "whole" : null;
  }

  #byConnections(watched: Watched, { connections, carriers }: Sources, isBlind: boolean): Sight {
    const views = watched.witnesses.map((witness) => this.#isUp(witness, connections));
    if (!views.includes(true)) {
      watched.isRead = false;
      return views.includes(false) && (!isBlind || watched.sight === "open") ? "open" : null;
    }
    // The connections may have returned over another link, so the cable keeps its state until its boards have answered.
    if (watched.isRead === false) readCarriers(watched, carriers);
    if (watched.isRead !== true) return watched.sight;
    return watched.ports.some((port) => carriers.at(port) === false) ? "bypassed" : "whole";
  }

  #isUp({ machine, broker }: Witness, connections: Connections): boolean | null {
    const isConnected =
      machine === controllerNode ? connections.isReached(broker.name) : connections.isConnected(machine, broker.name);
    const ends = [machine, broker.node];
    // A Raspberry Pi that starts connects after half a minute.
    if (isConnected === true) {
      for (const end of ends) if (this.#stopped.get(end) === "starting") this.#stopped.delete(end);
    }
    return isConnected === false && ends.some((end) => this.#stopped.has(end)) ? null : isConnected;
  }

  /** Whether this machine has recently slept, stalled or lost its own link. */
  #isBlind(connections: Connections): boolean {
    const nowMs = this.#nowMs();
    const gapMs = nowMs - this.#lookedAtMs;
    this.#lookedAtMs = nowMs;
    if (gapMs > gapMsMax) {
      this.#blindUntilMs = Math.max(this.#blindUntilMs, nowMs + Math.min(blindPerGap * gapMs, reconnectMs));
    }
    // If one machine has all brokers, their loss is how a pull of its cable shows. It is doubted only after a sleep.
    const isDoubted = nowMs < this.#blindUntilMs || new Set(this.#bench.brokers.map(({ node }) => node)).size > 1;
    if (isDoubted && this.#hasLostAllBrokers(connections)) this.#blindUntilMs = nowMs + reconnectMs;
    return nowMs < this.#blindUntilMs;
  }

  /** Whether no broker is reached, although the actions on the bench have spared one. */
  #hasLostAllBrokers(connections: Connections): boolean {
    const { brokers } = this.#bench;
    if (brokers.some(({ name }) => connections.isReached(name))) return false;
    const cut = [...this.#cables].flatMap(([name, { commanded }]) => (commanded === null ? [] : [name]));
    const { reaches } = reachability(this.#bench, {
      cutCables: new Set(cut),
      downNodes: new Set(this.#stopped.keys()),
    });
    return brokers.some(({ name }) => reaches(controllerNode, name));
  }

  #brokerNode(broker: string): NodeName | undefined {
    return this.#bench.brokers.find(({ name }) => name === broker)?.node;
  }
}

const changes: { readonly [Kind in BenchAction["kind"]]?: "stopped" | "starting" } = {
  powerOff: "stopped",
  kill: "stopped",
  pause: "stopped",
  stopBroker: "stopped",
  start: "starting",
  resume: "starting",
  startBroker: "starting",
};

function watch(cable: Cable, bench: Bench): Watched {
  const ports = cable.ends.filter(({ node }) => bench.boards.some(({ name }) => name === node));
  return { cable, ports, witnesses: witnessesOf(cable.name, bench), sight: null, isRead: true, commanded: null };
}

function witnessesOf(cable: string, bench: Bench): readonly Witness[] {
  const whole = reachability(bench);
  const without = reachability(bench, { cutCables: new Set([cable]) });
  const machines = [controllerNode, ...bench.boards.map(({ name }) => name)];
  return bench.brokers.flatMap((broker) =>
    machines
      .filter((machine) => whole.reaches(machine, broker.name) && !without.reaches(machine, broker.name))
      .map((machine) => ({ machine, broker })),
  );
}

function readCarriers(watched: Watched, carriers: Carriers): void {
  const reading = Promise.all(watched.ports.map(({ node }) => carriers.read(node))).then(() => {
    if (watched.isRead === reading) watched.isRead = true;
  });
  watched.isRead = reading;
}

function clockWithSleep(): () => number {
  const sleptUs = countSleep();
  return () => performance.now() + sleptUs() / 1_000;
}
