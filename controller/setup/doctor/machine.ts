/** Checks this machine: its version of Node, its serial adapters, and remains of earlier runs. */

import { brlttyAdvice } from "../../cutters/relay/brltty.ts";
import { type Finding, ok, warning, wrong } from "./finding.ts";

/** Finds the remains of runs that were killed. */
export type Leftovers = {
  /** Cuts that no run will heal, each with advice. */
  cuts(): Promise<readonly { readonly what: string; readonly advice: string }[]>;
  /** Names of network namespaces. */
  namespaces(): Promise<readonly string[]>;
  /** Folders of benches that ran as processes of this machine. */
  benches(): Promise<readonly string[]>;
};

/** The oldest supported Node, as in `package.json`. */
const nodeFloor = "20.19.0";

/** Checks the version of Node. @param version `v20.19.2` */
export function checkNode(version: string): readonly Finding[] {
  if (isAtLeast(version, nodeFloor)) return [ok("Node", version)];
  return [
    wrong("Node", `this is ${version}, and Adrift needs ${nodeFloor} or later`, "Install a newer one (nodejs.org)."),
  ];
}

/** Reports serial adapters that brltty has taken. A bench may need none of them. */
export function checkAdapters(taken: readonly string[]): readonly Finding[] {
  return taken.map((adapter) => warning("serial adapters", `brltty has taken ${adapter}`, brlttyAdvice));
}

/** Checks for cuts that no run will heal. */
export async function checkLeftoverCuts({ cuts }: Pick<Leftovers, "cuts">): Promise<readonly Finding[]> {
  const left = await cuts();
  if (left.length === 0) return [ok("cuts", nothingLeft)];
  return left.map(({ what, advice }) => wrong("cuts", `${what} may still be cut`, advice));
}

/** Checks for network namespaces whose run has ended. */
export async function checkLeftoverNamespaces({
  namespaces,
}: Pick<Leftovers, "namespaces">): Promise<readonly Finding[]> {
  const names = await namespaces();
  if (names.length === 0) return [ok("network namespaces", nothingLeft)];
  const some = names.slice(0, shownMax).join(", ") + (names.length > shownMax ? ", ..." : "");
  return [
    warning(
      "network namespaces",
      `a run that was killed left ${names.length} (${some})`,
      `The next "--bench netns" removes them; by hand: ip netns delete NAME.`,
    ),
  ];
}

/** Checks for folders of benches whose command has ended. */
export async function checkStaleBenches({ benches }: Pick<Leftovers, "benches">): Promise<readonly Finding[]> {
  const folders = await benches();
  if (folders.length === 0) return [ok("local benches", nothingLeft)];
  const advice = "The next local bench of this user removes it, and ends its remaining processes.";
  return folders.map((folder) => warning("local benches", `one that was killed left ${folder}`, advice));
}

const nothingLeft = "none are left of earlier runs";
const shownMax = 4;

function isAtLeast(version: string, floor: string): boolean {
  const [one, other] = [version, floor].map((text) => text.replace(/^v/, "").split(".").map(Number));
  for (const [at, least] of (other ?? []).entries()) {
    const part = one?.[at] ?? 0;
    if (part !== least) return part > least;
  }
  return true;
}
