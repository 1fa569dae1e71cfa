/** Determines from the boards' connections whether a cable is plugged in, so that a person need not confirm it. */

import { type Bench, type Cable, controllerNode, type NodeName, reachability } from "../../hardware/bench.ts";
import type { BenchAction } from "../base/bench-action.ts";
import type { BoardTable } from "./cluster/board-table.ts";
import type { CircuitState } from "./cutters/cutter.ts";

type Connections = Pick<BoardTable, "isReached" | "isConnected" | "hasCarrier">;

/** A connection that depends on one cable. */
type Witness = { readonly machine: NodeName; readonly broker: Bench["brokers"][number] };

/**
 * The cables of a bench, as its connections show them. A cable is whole if a connection that depends on it is up, and open if all
 * of them whose state is known are down. If no connection depends on the cable alone, the board at its end reports the carrier,
 * over another cable.
 */
export class CableDetector {
  readonly #bench: Bench;
  readonly #witnesses: ReadonlyMap<string, readonly Witness[]>;
  /** The machines that the experiment has stopped. Their lost connections say nothing about cables. */
  readonly #stopped = new Map<NodeName, "stopped" | "starting">();
  #connections: Connections | null = null;

  constructor(bench: Bench) {
    this.#bench = bench;
    this.#witnesses = new Map(bench.cables.map(({ name }) => [name, witnessesOf(name, bench)]));
  }

  /** Sets the source of the connections' states. Until then, the state of all cables is unknown. */
  observe(connections: Connections): void {
    this.#connections = connections;
  }

  /** Takes every action on the bench, before it is carried out. */
  note(action: BenchAction): void {
    const change = changes[action.kind];
    const machine = "broker" in action ? this.#brokerNode(action.broker) : "board" in action ? action.board : undefined;
    if (change === undefined || machine === undefined) return;
    if (change === "stopped" || this.#stopped.has(machine)) this.#stopped.set(machine, change);
  }

  /** The state of a cable; `null` if nothing shows it. */
  readonly stateOf = (cable: Cable): CircuitState | null => {
    const connections = this.#connections;
    if (connections === null) return null;
    const witnesses = this.#witnesses.get(cable.name) ?? [];
    const views =
      witnesses.length === 0
        ? [this.#carrierAt(cable, connections)]
        : witnesses.map((witness) => this.#isUp(witness, connections));
    if (views.includes(true)) return "whole";
    return views.includes(false) ? "both" : null;
  };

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

  #carrierAt({ ends }: Cable, connections: Connections): boolean | null {
    const end = ends.find(({ node }) => this.#bench.boards.some(({ name }) => name === node));
    return end === undefined ? null : connections.hasCarrier(end.node, end.port);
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
