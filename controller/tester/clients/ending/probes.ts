/**
 * After the last fault, sends requests until each node has answered enough of the generator's in a row without an error. What a
 * node has refused without a fault is sent again first, since some node must serve it.
 */

import type { Body } from "../../../../device/node/message.ts";
import { type Call, keyOf } from "../../../check/workloads/calls.ts";
import type { RunSettings } from "../../plan/settings.ts";
import { wordsOf } from "../../plan/workloads/likeness.ts";
import type { EndDecisions } from "../../plan/workloads/workload.ts";
import { withoutFault } from "../without-fault.ts";
import { FinalClient } from "./final-client.ts";
import type { EndingParts } from "./parts.ts";
import { type Routine, sideBySide } from "./routine.ts";
import type { Errand, Service } from "./service.ts";

/** A node that fails only now and then would get through a short row by luck, so its row is many times its longest so far. */
const row = { lengthMin: 20, lengthMax: 200, factor: 10 } as const;
/** For each node. Behind a rate limit, thousands would take minutes. */
const repeatedRefusalsMax = 50;

/** Returns the calls, which also enter the history. */
export function* probe(
  settings: RunSettings,
  parts: EndingParts,
  service: Service,
  decisions: EndDecisions,
): Routine<readonly Call[]> {
  const { calls: history, requests } = parts;
  const load = history.filter(({ isFinal }) => !isFinal);
  const refusals = openRefusals(settings, parts);
  const nodes = service.nodes.filter((node) => !service.isExempt(node));
  const firstProbe = history.length;

  function* probeNode(node: string): Routine {
    const client = new FinalClient(parts);
    const order = [node, ...nodes.filter((other) => other !== node)];
    let inRow = 0;
    let needed: number = row.lengthMin;
    /** The first request that has failed. Every second probe then resembles it, since its kind may be rare. */
    let suspect: Body | undefined;
    const send = (index: number, request: Body): Routine => {
      const errand: Errand = {
        client,
        request,
        afterError: () => decisions.nextLike(index, errand.request),
        onCall: (call, reception) => {
          history.push(call);
          requests.completed?.(index, call);
          if (reception !== "error" || settings.allowsErrors === true) return;
          suspect ??= call.request;
          needed = Math.max(needed, Math.min(row.factor * inRow, row.lengthMax));
          inRow = 0;
        },
      };
      return service.serve(order, errand, (reception) => reception !== "refused");
    };
    for (const { client: name, request } of refusals.filter((call) => call.node === node).slice(-repeatedRefusalsMax)) {
      const index = parts.indexOf(name);
      if (index !== undefined) yield* send(index, request);
    }
    const examples = examplesOf(load.filter((call) => call.node === node));
    const indexes = Array.from({ length: settings.clientCount }, (_, index) => index).filter(
      (index) => service.nodes[index % service.nodes.length] === node,
    );
    for (let sent = 0; inRow < needed && service.outage === null; sent += 1) {
      // A node without clients gets no probe of its own, since the model may rely on that.
      const index = indexes[sent % indexes.length];
      if (index === undefined) return;
      const example = sent % 2 === 1 ? (suspect ?? examples.shift()) : examples.shift();
      yield* send(index, example === undefined ? requests.next(index) : decisions.nextLike(index, example));
      inRow += 1;
    }
  }

  yield* sideBySide(nodes.map(probeNode));
  return history.slice(firstProbe);
}

/** One call for each request that was refused without a fault. If an equal one may have had an effect, it must not be repeated. */
function openRefusals({ workload, isRealTime }: RunSettings, { calls, records }: EndingParts): readonly Call[] {
  const refused = withoutFault("refused", { ...records(), calls, isVirtualTime: !isRealTime }, workload);
  const open = new Map(refused.map((call) => [keyOf(call.request), call]));
  for (const { request, outcome } of calls) if (open.size > 0 && outcome !== "fail") open.delete(keyOf(request));
  return [...open.values()];
}

/** Different requests of the load, so that the probes reach rare ones too. The latest that were not served come first. */
function examplesOf(calls: readonly Call[]): Body[] {
  const latest = calls.toReversed().sort((one, other) => Number(one.outcome === "ok") - Number(other.outcome === "ok"));
  const different = Map.groupBy(latest, ({ request }) => [...wordsOf(request)].join());
  return [...different.values()].flatMap(([call]) => call?.request ?? []);
}
