/** Bundles the code that boards execute in a run, into one file for a plain `node FILE`. */

import { bundleAgent, ownModule } from "../../base/child/bundle.ts";

/** The program of the agent that runs a node. */
export function bundleNodeAgent(): Promise<string> {
  return bundleAgent(ownModule("./agent/main", import.meta.url));
}
