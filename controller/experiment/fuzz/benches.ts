/** The built-in benches that campaigns use. */

import { readFileSync } from "node:fs";
import { type Bench, parseBench } from "../../../hardware/bench.ts";

const benches = new Map<string, Bench>();

/** A built-in bench, which is read on the first call. */
export function campaignBench(name: string): Bench {
  const file = new URL(`../../../hardware/benches/${name}.yaml`, import.meta.url);
  const bench = benches.get(name) ?? parseBench(readFileSync(file, "utf8"), `${name}.yaml`);
  benches.set(name, bench);
  return bench;
}
