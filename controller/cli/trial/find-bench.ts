/** Finds the bench on which learners' nodes run. */

import { parseBench } from "../../../hardware/bench.ts";
import type { Bench } from "../../../hardware/model.ts";
import { meshBench, nodeBench } from "../../benches/programs/node-bench.ts";
import type { TextFile } from "../../ready.ts";
import { UserError } from "../../shell.ts";
import { chooseBench, findBench } from "../files.ts";

const nodeCountDefault = 5;

/** Finds a bench file or a built-in bench; `null` if none is given. @throws {UserError} for real-time benches */
export function findNodeBench(given: string | null | undefined, folder: string): TextFile | null {
  if (given == null) return null;
  const { kind } = chooseBench(given);
  if (kind !== "simulated") {
    throw new UserError(
      `Your own nodes run on simulated benches, not on "${kind}". Name a bench alone, such as two-switches, or its file.`,
    );
  }
  return findBench(given, folder);
}

/** The nodes and their cables: those of the bench or, without one, a cable between every two nodes. */
export function benchOfNodes(file: TextFile | null, nodes: number | readonly string[] | null): Bench {
  if (file === null) return meshBench(nodes ?? nodeCountDefault);
  const bench = nodeBench(parseBench(file.text, file.name));
  if (nodes === null) return bench;
  throw new UserError(
    `${file.name} has ${bench.boards.length} boards, which are the nodes: give either a bench or ${typeof nodes === "number" ? "a number of nodes" : "their names"}.`,
  );
}
