/**
 * Reads `bench.yaml` into a `Bench` and provides the graph of its cables.
 *
 * All settings except `boards` have defaults: `boards: 5` alone means five boards and a broker's machine on one switch.
 */

import type { Bench } from "./model.ts";
import { resolveBench } from "./resolve.ts";
import { benchFile } from "./schema.ts";
import { type Origin, readYamlFile } from "./yaml-file.ts";

export { cablesPulledByHand, isOpenedByRelays, isPulledByHand, relaySpeedMbpsMax } from "./cutters.ts";
export type { Damage, Reachability } from "./graph.ts";
export { reachability, trunksOf } from "./graph.ts";
export type * from "./model.ts";
export { controllerNode } from "./model.ts";
export { cablesToSplit } from "./split.ts";
export type { Problem } from "./yaml-file-error.ts";
export { YamlFileError } from "./yaml-file-error.ts";

/**
 * Reads a bench from the text of its file. The error contains all problems, each with its line.
 *
 * @param fileName used in messages, and as the bench's name if the file has none
 * @throws YamlFileError if the text is not YAML, does not match the schema, or describes an impossible bench
 */
export function parseBench(text: string, fileName: string, origin: Origin = {}): Bench {
  const { value, problems } = readYamlFile(text, fileName, benchFile, origin);
  return resolveBench(value, fileName, problems);
}
