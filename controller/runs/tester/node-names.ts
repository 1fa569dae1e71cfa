/** The names of the nodes, from `--nodes-file`, `--nodes` and `--node`. */

import { resolve } from "node:path";
import { controllerNode } from "../../../hardware/model.ts";
import { meshOf } from "../../../sim/nodes/nodes.ts";
import { readText } from "../../base/named-files.ts";
import { UserError } from "../../base/shell.ts";
import type { TestOptions } from "./test-options.ts";
import { nodeCountMax } from "./test-options.ts";

/** A name is also that of a log file. */
const namePattern = /^[a-z0-9][\w.-]{0,62}$/i;
/** The names of clients, of services and of the bench's own parts. */
const reservedPattern = new RegExp(`^(c\\d.*|lin-kv|seq-kv|lww-kv|lin-tso|bench|start|${controllerNode})$`);

/**
 * Joins the three options in Maelstrom's order. Returns `undefined` without them, and with `--node-count`, which overrides them.
 *
 * @throws {UserError} if a name cannot be used
 */
export function nodeNamesOf({ nodeCount, nodesFile, nodes, node }: Partial<TestOptions>, folder: string) {
  if (nodeCount !== undefined || (nodesFile ?? nodes ?? node) === undefined) return undefined;
  const lines = nodesFile === undefined ? [] : readText(resolve(folder, nodesFile), nodesFile).split("\n");
  const inFile = lines.filter((line) => line.trim() !== "");
  const names = [...inFile, ...(nodes ?? []), ...(node ?? [])].map((name) => name.trim());
  if (names.length === 0) throw new UserError(`${nodesFile} names no node. Write one name on each line.`);
  if (names.length > nodeCountMax) throw new UserError(`There must not be more than ${nodeCountMax} nodes.`);
  for (const name of names) checkName(name);
  const repeated = firstRepeated(names.map((name) => name.toLowerCase()));
  if (repeated !== undefined) throw new UserError(`Two nodes have the name "${repeated}". Rename one of them.`);
  const cable = firstRepeated(meshOf(names).cables.map(({ name }) => name));
  if (cable !== undefined) throw new UserError(`Two cables would have the name "${cable}". Use names without "-".`);
  return names;
}

function checkName(name: string): void {
  if (!namePattern.test(name)) {
    throw new UserError(
      `${JSON.stringify(name.slice(0, 80))} cannot be the name of a node. Use up to 63 letters, digits, "-", "_" and ".", as in n1.`,
    );
  }
  if (reservedPattern.test(name)) {
    throw new UserError(`"${name}" is the name of a client, a service or the bench. Give the node another one.`);
  }
}

function firstRepeated(names: readonly string[]): string | undefined {
  return names.toSorted().find((name, at, sorted) => name === sorted[at + 1]);
}
