/** A test bench that has only a switch and the cables plugged into it. */

import type { Bench, Cable } from "../../../../hardware/bench.ts";
import type { CutterContext } from "../cutter-context.ts";

/** The name of the switch on the bench. */
export const switchNode = "switch";

/** A cable from a board to a port of the switch. */
export function cableTo(port: string, board: string, cutter: string): Cable {
  const ends = [
    { node: board, port: "eth0" },
    { node: switchNode, port },
  ] as const;
  return { name: board, ends, cutter: { name: cutter, channel: null }, speedMbps: 100 };
}

/** The context of a driver on a bench with these cables. */
export function contextFor(folder: string, cables: readonly Cable[]): CutterContext {
  const bench: Bench = {
    name: "test",
    cluster: "test",
    timing: { heartbeatMs: 50, electionMinMs: 150, electionMaxMs: 300 },
    boards: [],
    brokers: [],
    switches: [{ name: switchNode, ports: [] }],
    cables,
    cutters: [],
    powerSources: [],
    controller: { switches: [switchNode] },
  };
  return {
    bench,
    folder,
    hostOf: () => {
      throw new Error("A switch needs no host.");
    },
    person: { ask: () => Promise.resolve("absent") },
    circuitSeen: () => null,
    virtual: null,
    openBrokers: null,
  };
}
