/** After the last fault, sends the generator's requests until each node has answered enough in a row without an error. */

import type { Body } from "../../../../device/node/message.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import type { RunSettings } from "../../plan/settings.ts";
import { wordsOf } from "../../plan/workloads/likeness.ts";
import type { EndDecisions } from "../../plan/workloads/workload.ts";
import { FinalClient } from "./final-client.ts";
import type { EndingParts } from "./parts.ts";
import { type Routine, sideBySide } from "./routine.ts";
import type { Errand, Service } from "./service.ts";

/** `load` has the calls before the ending. */
export type ProbeSource = { readonly load: readonly Call[]; readonly decisions: EndDecisions };

/** A node that fails only now and then would get through a short row by luck, so its row is many times its longest so far. */
const row = { lengthMin: 20, lengthMax: 200, factor: 10 } as const;

/** Returns the calls, which also enter the history. */
export function* probe(
  { clientCount, allowsErrors }: RunSettings,
  parts: EndingParts,
  service: Service,
  { load, decisions }: ProbeSource,
): Routine<readonly Call[]> {
  const calls: Call[] = [];
  const nodes = service.nodes.filter((node) => !service.isExempt(node));

  function* probeNode(node: string): Routine {
    const indexes = Array.from({ length: clientCount }, (_, index) => index).filter(
      (index) => service.nodes[index % service.nodes.length] === node,
    );
    const client = new FinalClient(parts);
    const examples = examplesOf(load.filter((call) => call.node === node));
    /** The first request that has failed. Every second probe then resembles it, since its kind may be rare. */
    let suspect: Body | undefined;
    let inRow = 0;
    let needed: number = row.lengthMin;
    for (let sent = 0; inRow < needed && service.outage === null; sent += 1) {
      // A node without clients gets no probe of its own, since the model may rely on that.
      const index = indexes[sent % indexes.length];
      if (index === undefined) return;
      const example = sent % 2 === 1 ? (suspect ?? examples.shift()) : examples.shift();
      const errand: Errand = {
        client,
        request: example === undefined ? parts.requests.next(index) : decisions.nextLike(index, example),
        afterError: () => decisions.nextLike(index, errand.request),
        onCall: (call, reception) => {
          calls.push(call);
          parts.calls.push(call);
          parts.requests.completed?.(index, call);
          if (reception !== "error" || allowsErrors === true) return;
          suspect ??= call.request;
          needed = Math.max(needed, Math.min(row.factor * inRow, row.lengthMax));
          inRow = 0;
        },
      };
      yield* service.serve([node, ...nodes.filter((other) => other !== node)], errand, (each) => each !== "refused");
      inRow += 1;
    }
  }

  yield* sideBySide(nodes.map(probeNode));
  return calls;
}

/** Different requests of the load, so that the probes reach rare ones too. The latest that were not served come first. */
function examplesOf(calls: readonly Call[]): Body[] {
  const latest = calls.toReversed().sort((one, other) => Number(one.outcome === "ok") - Number(other.outcome === "ok"));
  const different = Map.groupBy(latest, ({ request }) => [...wordsOf(request)].join());
  return [...different.values()].flatMap(([call]) => call?.request ?? []);
}
