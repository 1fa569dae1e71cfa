/** Finds the bench on which learners' nodes run. */

import { parseBench } from "../../../hardware/bench.ts";
import type { Bench } from "../../../hardware/model.ts";
import type { RealKind } from "../../base/bench.ts";
import type { TextFile } from "../../base/built-in.ts";
import { chooseBench, findBench } from "../../base/named-files.ts";
import { UserError } from "../../base/shell.ts";
import { meshBench, nodeBench } from "./node-bench.ts";

const nodeCountDefault = 5;

/** A bench in real time. */
export type RealNodeBench = { readonly kind: RealKind; readonly file: TextFile; readonly nodes: null };

/** A simulated bench without a file has a cable between every two nodes. `nodes`: those that are still to be placed on it. */
export type NodeBench =
  RealNodeBench | { readonly kind: "simulated"; readonly file: TextFile | null; readonly nodes: Nodes };

/** The number of nodes or their names; `null` if the user gave neither. */
type Nodes = number | readonly string[] | null;

/**
 * Finds a bench file or a built-in bench. A local or netns bench without one gets a board for each node, on one switch.
 *
 * @param ofExperiment The bench that an experiment's file names.
 */
export function findNodeBench(
  given: string | undefined,
  nodes: Nodes,
  folder: string,
  ofExperiment: string | null = null,
): NodeBench {
  const { kind, bench } = chooseBench(given ?? ofExperiment ?? undefined, folder);
  if (kind === "qemu")
    throw new UserError("Your own nodes run on simulated, local and netns benches and on racks, not on qemu.");
  const name = bench ?? (given === undefined ? null : ofExperiment);
  const file = name === null ? null : findBench(name, folder);
  if (kind === "simulated") return { kind, file, nodes };
  const boards = benchOfNodes(file, nodes).boards.map((board) => board.name);
  const text = `name: own-nodes\nboards: [${boards.map((board) => `{ name: "${board}" }`).join(", ")}]\n`;
  return { kind, file: file ?? { name: "own-nodes.yaml", text }, nodes: null };
}

/** For nodes that use the network themselves. @throws {UserError} if the bench cannot cut that traffic */
export function requireCables({ kind }: NodeBench): void {
  if (kind === "netns" || kind === "rack") return;
  throw new UserError(
    `A ${kind} bench cannot cut the traffic of nodes that use the network themselves. Add "--bench netns", which needs Linux, or use a rack.`,
  );
}

/** The nodes and their cables: those of the bench or, without one, a cable between every two nodes. */
export function benchOfNodes(file: TextFile | null, nodes: Nodes): Bench {
  if (file === null) return meshBench(nodes ?? nodeCountDefault);
  const bench = nodeBench(parseBench(file.text, file.name, file));
  if (nodes === null) return bench;
  throw new UserError(
    `${file.name} has ${bench.boards.length} boards, which are the nodes: give either a bench or ${typeof nodes === "number" ? "a number of nodes" : "their names"}.`,
  );
}
