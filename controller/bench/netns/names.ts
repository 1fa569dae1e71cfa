/** The names of namespaces and interfaces. They contain the run, which `leftovers.ts` needs. */

import type { NodeName } from "../../../hardware/bench.ts";

/** Identifies a run by the process that started it: its id and start time in clock ticks. */
export type RunId = { readonly pid: number; readonly startTicks: string };

/** The folder in which `ip netns` stores the names of network namespaces. */
export const namespaceFolder = "/run/netns";

/** The prefix of all namespaces of a run. */
export function namespacePrefix({ pid, startTicks }: RunId): string {
  return `adrift-${pid}-${Number(startTicks).toString(36)}-`;
}

/** The namespace of a machine or a switch. */
export function namespaceOf(run: RunId, node: NodeName): string {
  return `${namespacePrefix(run)}${node}`;
}

/** The run and the machine of a namespace; `null` if Adrift did not create it. */
export function parseNamespace(name: string): { readonly run: RunId; readonly node: NodeName } | null {
  const { pid, ticks, node } =
    /^adrift-(?<pid>\d{1,10})-(?<ticks>[0-9a-z]{1,11})-(?<node>.+)$/.exec(name)?.groups ?? {};
  if (pid === undefined || ticks === undefined || node === undefined) return null;
  return { run: { pid: Number(pid), startTicks: String(Number.parseInt(ticks, 36)) }, node };
}

/** Linux allows up to 15 characters, without slashes and spaces. */
const interfaceName = /^[A-Za-z][A-Za-z0-9._-]{0,14}$/;

/**
 * The names of a machine's interfaces, by the labels of its ports: the label itself if it is valid. `ip` would read a number as
 * an index, so port 1 is named `port1`.
 *
 * @param taken names that are already in use
 */
export function interfaceNames(labels: readonly string[], taken: readonly string[]): ReadonlyMap<string, string> {
  const used = new Set(["lo", ...taken]);
  const names = new Map<string, string>();
  for (const label of labels) {
    const wanted = [label, `port${label}`].find((name) => interfaceName.test(name) && !used.has(name));
    const name = wanted ?? firstFree(used);
    used.add(name);
    names.set(label, name);
  }
  return names;
}

function firstFree(used: ReadonlySet<string>): string {
  let number = 1;
  while (used.has(`port-${number}`)) number += 1;
  return `port-${number}`;
}
