/** What an adoption does to the cluster's quota, which is the smallest of its members. */

import type { BoardConfiguration } from "../../../../../device/board/configuration/configuration.ts";
import { defaultsForHeap, usableHeapBytes } from "../../../../../device/board/memory.ts";
import { grouped } from "../../../../base/words.ts";
import type { Machine } from "../machines/machine.ts";
import type { Draft, Findings } from "./draft.ts";

/** Machines of one size differ a little in the memory that Linux gets. So a quota counts as lower only below this part of another. */
const samePart = 0.9;

/** Refuses a quota below the size of the cluster's state, and names one that falls, or that a machine has no memory for. */
export function checkQuota({ observed, bench, adoptions }: Draft): Findings {
  const { stateBytes = 0, quotaBytes: presentBytes } = observed.cluster.survey?.leader.space ?? {};
  const setBytes = bench.quotaMegabytes === undefined ? null : bench.quotaMegabytes * 1e6;
  const machines = adoptions
    .map(({ machine }) => machine)
    .toSorted((one, other) => one.memoryBytes - other.memoryBytes);
  const [smallest] = machines;
  if (smallest === undefined) return { obstacles: [], losses: [] };
  const roomBytes = roomOn(smallest);
  const memory = `${smallest.login} has ${megabytes(smallest.memoryBytes)} of memory, enough for a quota of ${megabytes(roomBytes)}`;
  const nextBytes = setBytes ?? roomBytes;
  const reason = setBytes === null ? memory : `${observed.file.name} sets a quota of ${megabytes(setBytes)}`;

  const isJoining = adoptions.some(({ machine, role }) => machine === smallest && role !== "continues");
  const held = `but the cluster holds ${megabytes(stateBytes)}`;
  if (isJoining && roomBytes < stateBytes) {
    return { obstacles: [`${memory}, ${held}. Use a machine with more memory, or delete data first.`], losses: [] };
  }
  const falls = nextBytes < samePart * (presentBytes ?? setBytes ?? roomOn(machines.at(-1) ?? smallest));
  if (falls && nextBytes < stateBytes) {
    const cure = `It would refuse all new data. Set a higher "quotaMegabytes", or delete data first.`;
    return { obstacles: [`${reason}, ${held}. ${cure}`], losses: [] };
  }
  const losses: string[] = [];
  if (falls) {
    const change =
      presentBytes === undefined ? "counts for the whole cluster" : `replaces the cluster's ${megabytes(presentBytes)}`;
    losses.push(`${reason}. The smallest quota applies, so that ${change}.`);
  }
  if (roomBytes < samePart * nextBytes) {
    losses.push(`${memory}, but ${reason}. It may run out of memory before that is reached. Lower "quotaMegabytes".`);
  }
  return { obstacles: [], losses };
}

/** A board's own quota with these settings. */
export function quotaText({ quotaMegabytes }: BoardConfiguration, { memoryBytes }: Machine): string {
  return quotaMegabytes === undefined
    ? `the default for ${megabytes(memoryBytes)} of memory`
    : `${grouped(quotaMegabytes)} MB`;
}

/** A machine's default quota. On a large one, V8's limit of the heap may lower it further. */
function roomOn({ memoryBytes }: Machine): number {
  const heapBytes = usableHeapBytes({ memoryBytes, heapLimitBytes: Number.POSITIVE_INFINITY, nodeOptions: "" });
  return defaultsForHeap(heapBytes, 0).quotaBytes;
}

function megabytes(bytes: number): string {
  return `${grouped(bytes / 1e6)} MB`;
}
