/** The benches of learners' nodes. Nodes send to each other directly, and the simulator cuts any cable. */

import type { Bench } from "../../../hardware/model.ts";
import { meshOf } from "../../../sim/nodes/nodes.ts";

const cutter = { name: "virtual", driver: "virtual" } as const;

/** A bench with a cable between every two nodes, which are given by name or, as `n0`, `n1`, …, by their number. */
export function meshBench(given: number | readonly string[]): Bench {
  const nodes = typeof given === "number" ? Array.from({ length: given }, (_, node) => `n${node}`) : given;
  return {
    name: "own-nodes",
    cluster: "own-nodes",
    timing: { heartbeatMs: 50, electionMinMs: 300, electionMaxMs: 600 },
    ...withoutBrokers(nodes.map((name) => ({ name, address: null, power: null, console: null }))),
    switches: [],
    cables: meshOf(nodes).cables.map(({ name, ends: [one, other] }) => ({
      name,
      ends: [
        { ...one, port: other.node },
        { ...other, port: one.node },
      ],
      cutter: { name: cutter.name, channel: null },
      speedMbps: 1_000,
    })),
    cutters: [cutter],
    powerSources: [],
    controller: { switches: [] },
  };
}

/** Each board receives its messages itself. */
function withoutBrokers(boards: readonly Omit<Bench["boards"][number], "inbox">[]): Pick<Bench, "boards" | "brokers"> {
  const inboxOf = (name: string) => `${name}-inbox`;
  return {
    boards: boards.map((board) => ({ ...board, inbox: inboxOf(board.name) })),
    brokers: boards.map(({ name }) => ({ name: inboxOf(name), node: name, address: null })),
  };
}

/** The bench as learners' nodes use it: its boards and switches, without the brokers of Raft's boards. */
export function nodeBench(bench: Bench): Bench {
  const isMachine = (node: string) => bench.brokers.some((broker) => broker.name === node && broker.node === node);
  return {
    ...bench,
    ...withoutBrokers(bench.boards),
    cables: bench.cables
      .filter(({ ends }) => !ends.some(({ node }) => isMachine(node)))
      .map((cable) => ({ ...cable, cutter: { name: cutter.name, channel: null } })),
    cutters: [cutter],
  };
}
