/** Sends some final reads before the first fault, to find how many nodes answer them. They change nothing, and enter no history. */

import type { Body } from "../../../../device/node/message.ts";
import { UserError } from "../../../base/shell.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import type { FinalParts } from "../ending.ts";
import { kindsOf } from "./baseline.ts";

/** Enough for a shard to refuse one, and for a rare kind to be among them. */
const sampleSize = 24;

/** Calls `onCall` for each read at each node. A node that times out gets no further one. */
export function sampleReads(
  nodes: readonly string[],
  parts: Pick<FinalParts, "world" | "clients" | "requests" | "patienceUs" | "newClient">,
  onCall: (call: Call) => void,
): void {
  const { world, clients, patienceUs: timeoutUs } = parts;
  const sample = sampleOf(readsSoFar(parts.requests));
  for (const node of nodes) {
    const client = parts.newClient();
    const ask = ([body, ...rest]: readonly Body[]): void => {
      if (body === undefined) return;
      clients.ask({ client, node, body, timeoutUs }, true, (call) => {
        onCall(call);
        if (call.answer !== null) world.queue.at(world.nowUs + 1, () => ask(rest));
      });
    };
    ask(sample);
  }
}

/** A model file need not be prepared for so few calls. If it has a real error, the end of the run reports that. */
function readsSoFar({ readBack }: FinalParts["requests"]): readonly Body[] {
  try {
    return readBack?.() ?? [];
  } catch (error) {
    if (error instanceof UserError) return [];
    throw error;
  }
}

/** Takes the kinds in turn. Few reads are repeated, since only then do the nodes' answers overlap in time. */
function sampleOf(reads: readonly Body[]): readonly Body[] {
  const kinds = [...Map.groupBy(reads, (read) => kindsOf(read)[0]).values()];
  return Array.from({ length: sampleSize }, (_, at) => {
    const ofKind = kinds[at % kinds.length] ?? [];
    return ofKind[Math.floor(at / kinds.length) % ofKind.length] ?? [];
  }).flat();
}
