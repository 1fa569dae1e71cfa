/** Checks this machine: its serial adapters, and remains of earlier runs. */

import type { LeftoverCut } from "../../cutters/leases/leftovers.ts";
import { brlttyAdvice } from "../../cutters/relay/brltty.ts";
import { type Finding, ok, warning, wrong } from "./finding.ts";

/** Reports serial adapters that brltty has taken. A bench may need none of them. */
export function checkAdapters(taken: readonly string[]): readonly Finding[] {
  return taken.map((adapter) => warning("serial adapters", `brltty has taken ${adapter}`, brlttyAdvice));
}

/** Checks for cuts that no run will heal. */
export function checkLeftoverCuts(left: readonly LeftoverCut[]): readonly Finding[] {
  if (left.length === 0) return [ok("cuts", nothingLeft)];
  return left.map(({ what, advice }) => wrong("cuts", `${what} may still be cut`, advice));
}

/** Checks for network namespaces whose run has ended. */
export function checkLeftoverNamespaces(names: readonly string[]): readonly Finding[] {
  if (names.length === 0) return [ok("network namespaces", nothingLeft)];
  const some = names.slice(0, shownMax).join(", ") + (names.length > shownMax ? ", ..." : "");
  const advice = 'The next "--bench netns" removes them; by hand: ip netns delete NAME.';
  return [warning("network namespaces", `a run that was killed left ${names.length} (${some})`, advice)];
}

/** Checks for folders of benches whose command has ended. */
export function checkStaleBenches(folders: readonly string[]): readonly Finding[] {
  if (folders.length === 0) return [ok("local benches", nothingLeft)];
  const advice = "The next local bench of this user removes it, and ends its remaining processes.";
  return folders.map((folder) => warning("local benches", `one that was killed left ${folder}`, advice));
}

const nothingLeft = "none are left of earlier runs";
const shownMax = 4;
