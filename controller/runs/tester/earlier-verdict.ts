/** Completes a verdict that a release up to 0.7 has stored. It has some facts only in its sentences, whose words are fixed now. */

import type { Call, Judged } from "../../check/workloads/calls.ts";
import { isClient } from "../../tester/clients/clients.ts";
import type { NodeFault } from "../../tester/plan/faults/kinds.ts";
import type { StoredRecords } from "../../tester/report/walkthrough/model.ts";

/** Leaves the fields that the records have. */
export function withFactsAsFields(records: StoredRecords): StoredRecords {
  const { faults, promises, failure } = records;
  return {
    ...records,
    faults: faults.map((fault) => (fault.targets === undefined ? withTargets(fault) : fault)),
    promises: promises.map(withMarks),
    failure: failure === null || failure.node !== undefined ? failure : withInputs(failure, records),
  };
}

function withTargets(fault: NodeFault): NodeFault {
  const wordsIn = (sentence: string) => sentence.split(/[\s,.:]+/);
  const ofServices = fault.text.split(". ").find((each) => each.includes("backing services")) ?? "";
  return { ...fault, targets: wordsIn(fault.text), apartFromServices: wordsIn(ofServices) };
}

function withMarks(promise: Judged): Judged {
  const { deadEnd, diagram = "", calls } = promise;
  if (deadEnd !== undefined) {
    const changeOf = (note: string) => (note.startsWith("state") && note !== "state unchanged" ? note : null);
    return { ...promise, deadEnd: { ...deadEnd, changes: deadEnd.changes ?? deadEnd.notes.map(changeOf) } };
  }
  const [, client] = /^✗ +call \d+, (\S+)/m.exec(diagram) ?? [];
  if (promise.wrong !== undefined || client === undefined) return promise;
  const wrong = calls.findLastIndex((call) => call.client === client);
  const [, got, expected] = /^✗.*? → (.*?) {2,}expected (.*?)(?: {2}|$)/m.exec(diagram) ?? [];
  if (got === undefined || expected === undefined) return { ...promise, wrong };
  return { ...promise, deadEnd: { wrong, got, expected: [expected], moreExpected: 0, notes: [], undecided: [] } };
}

/** Such a history lacks the requests that were open at the end. */
function withInputs(failure: NonNullable<StoredRecords["failure"]>, { events }: StoredRecords) {
  const node = events.findLast((event) => event.kind === "fails")?.node ?? failure.message.split(/[ ':]/, 1).join("");
  const startUs = events.findLast((event) => event.kind === "starts" && event.node === node)?.atUs ?? 0;
  const open = new Map<string, Call>();
  for (const event of events) {
    if (event.kind !== "message" || event.atUs < startUs) continue;
    const { by: client, message, atUs: invokedAtUs, arrivedUs } = event;
    const { msg_id: _, ...request } = message.body;
    const unanswered = { answer: null, outcome: "info", completedAtUs: null, isFinal: false } as const;
    if (isClient(client) && message.dest === node && arrivedUs !== null)
      open.set(client, { client, node, request, invokedAtUs, ...unanswered });
    else open.delete(message.dest);
  }
  return { ...failure, node, requests: [...open.values()] };
}
