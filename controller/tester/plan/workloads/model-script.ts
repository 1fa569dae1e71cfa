/** The workload of a replay. It takes each decision of the model file from the stored script, so it never loads that file. */

import { HttpOutcomes } from "./http-model.ts";
import { modelProtocol } from "./own-model.ts";
import { defaultDemands, type RequestScript, type Requests, type Workload } from "./workload.ts";

/** Sends the requests of a stored run again. A replay compares events, and needs no verdict. */
export function scriptedWorkload(script: RequestScript): Workload {
  const { timeoutMs, waiting = [], changedOutcomes, nodesWithClients, readinessRequest, ending } = script;
  const waits = new Set(waiting.map((request) => JSON.stringify(request)));
  return {
    ...modelProtocol,
    http: changedOutcomes && new HttpOutcomes(() => undefined, changedOutcomes),
    nodesWithClients: nodesWithClients && ((nodes) => nodes.filter((node) => nodesWithClients.includes(node))),
    readinessRequest,
    patienceMs: timeoutMs,
    mayWait: (request) => waits.has(JSON.stringify(request)),
    demands: ending?.demands ?? { ...defaultDemands, mustRecover: false },
    start: () => startRequests(script),
    judge: () => ({ name: "linearizable", verdict: "unknown", reason: "A replay has no model.", calls: [] }),
  };
}

function startRequests({ requests, finalReads, ending }: RequestScript): Requests {
  const doubts = [...(ending?.doubts ?? [])];
  let index = -1;
  const next = () => {
    // A program that has changed may take more requests than were stored.
    index = (index + 1) % requests.length;
    return requests[index] ?? { type: "read" };
  };
  return {
    next,
    final: () => null,
    readBack: () => finalReads,
    ending: {
      nextLike: next,
      readAgain: () => ending?.laterReads ?? [],
      findDoubts: () => (doubts.length === 0 ? [] : (doubts.shift() ?? null)),
    },
  };
}
