/** Finds the errors and refusals that no fault explains. */

import { isDefinite } from "../../../device/node/message.ts";
import { type Call, endOf } from "../../check/workloads/calls.ts";
import type { Workload } from "../plan/workloads/workload.ts";
import { type Reception, receptionOf } from "./accepted.ts";
import { exchangesOf, type Records } from "./unanswered.ts";

type Recorded = Records & { readonly calls: readonly Call[]; readonly isVirtualTime?: boolean };
type Period = { readonly fromUs: number; readonly toUs: number };

/** The errors or the refusals that came from ready nodes, outside all faults and the time to recover from them. */
export function withoutFault(wanted: Reception, run: Recorded, workload: Workload): readonly Call[] {
  const calls = answeredCalls(run, workload);
  const found = calls.filter((call) => receptionOf(call, workload) === wanted);
  if (found.length === 0) return [];
  const readyUs = workload.readinessRequest === undefined ? firstAcceptedUs(calls, workload) : 0;
  const excused = excusedPeriods(run, workload);
  return found.filter(
    (call) =>
      call.invokedAtUs >= readyUs &&
      excused.every(({ fromUs, toUs }) => endOf(call) < fromUs || call.invokedAtUs > toUs),
  );
}

/** The calls that have an answer, also after their client's timeout. After faults, the ending judges its own requests. */
function answeredCalls({ calls, events, faults }: Recorded, workload: Workload): readonly Call[] {
  const load = calls.filter(({ isFinal }) => !isFinal || faults.length === 0);
  if (load.every(({ answer }) => answer !== null)) return load;
  const answers = new Map(exchangesOf(events).map(({ request, answer }) => [`${request.by} ${request.atUs}`, answer]));
  return load.flatMap((call): Call | readonly Call[] => {
    if (call.answer !== null) return call;
    const late = answers.get(`${call.client} ${call.invokedAtUs}`);
    if (late == null) return [];
    const answer = late.message.body;
    const ofCode = answer.type !== "error" ? "ok" : isDefinite(answer["code"]) ? "fail" : "info";
    return {
      ...call,
      answer,
      outcome: workload.http?.outcomeOf(call.request, answer) ?? ofCode,
      completedAtUs: late.atUs,
    };
  });
}

/** When the last node gave its first accepted answer. The ending finds a node that never gives one. */
function firstAcceptedUs(calls: readonly Call[], workload: Workload): number {
  return Math.max(
    ...Array.from(Map.groupBy(calls, ({ node }) => node).values(), (ofNode) =>
      ofNode.reduce(
        (first, call) => (receptionOf(call, workload) === "error" ? first : Math.min(first, endOf(call))),
        Infinity,
      ),
    ),
  );
}

/** Each fault with the time after it. Boards can also restart or lose a message without a fault of the run. */
function excusedPeriods({ faults, events, isVirtualTime }: Recorded, { demands }: Workload): readonly Period[] {
  const recoveryUs = demands?.mustRecover === true ? 1_000 * demands.recoveryMs : Infinity;
  const accidents = (isVirtualTime === true ? [] : events)
    .filter(
      (event) =>
        event.kind === "dies" || (event.kind === "message" && (event.lost === "cut" || event.lost === "noise")),
    )
    .map(({ atUs }) => ({ fromUs: atUs, toUs: atUs }));
  return [...faults, ...accidents].map(({ fromUs, toUs }) => ({ fromUs, toUs: toUs + recoveryUs }));
}
