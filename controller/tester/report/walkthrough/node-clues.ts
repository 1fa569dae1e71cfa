/** Follows the data of a request through the nodes: into their files, and in their messages to each other. */

import type { Flight } from "../../../../sim/nodes/nodes.ts";
import type { Call } from "../../../check/workloads/calls.ts";
import { isClient } from "../../clients/clients.ts";
import { spanOf } from "../../verdict/answers.ts";
import { wordsOf } from "../story/rare-words.ts";
import { type Clue, createWorkEnds } from "./clue.ts";
import { isStopOf } from "./fault-steps.ts";
import { callId, faultId, flightId, sentence } from "./ids.ts";
import type { Step, StoredRecords } from "./model.ts";

/** A node that writes this soon after a message has arrived does so for that message. */
const reactionUs = 1_000;

/** The file operations that a node made when it got the data of `write`, and that a power cut has damaged. */
export function fileClue(records: StoredRecords, write: Call, wrong: Call): Clue | null {
  const carriers = carriersOf(records, write, wrong);
  for (const stop of records.diskStops ?? []) {
    const { node, operations } = stop;
    const arrivedUs =
      carriers.find((each) => each.message.dest === node && each.arrivedUs !== null)?.arrivedUs ?? Infinity;
    const [fromUs, toUs] =
      node === write.node ? [write.invokedAtUs, createWorkEnds(records)(write)] : [arrivedUs, arrivedUs + reactionUs];
    const fileSteps = operations.flatMap(({ atUs, text, fate = "kept" }, place): Step | [] => {
      if (fate === "kept" || atUs < fromUs || atUs > toUs) return [];
      const id = `file ${node} ${stop.atUs} ${place}`;
      return { id, atUs, kind: "file", from: node, text: `${node}: ${text}`, label: "file", remarks: ["not flushed"] };
    });
    const [fault, last] = [records.faults.find((each) => isStopOf(each, stop)), fileSteps.at(-1)];
    if (fault === undefined || last === undefined) continue;
    const sentences = [
      sentence`${node} got the data of step ${{ step: callId(write) }}, and changed its files in step ${{ step: last.id }} without a flush.`,
      sentence`That change did not survive the power cut of step ${{ step: faultId(fault) }}.`,
    ];
    return { calls: [write], faults: [fault], fileSteps, sentences };
  }
  return null;
}

/** The first message that should have brought the data of `write` to the node that answered, if none has arrived. */
export function lossClue(records: StoredRecords, write: Call, wrong: Call): Clue | null {
  const toNode = messagesBetween(records, write, wrong).filter(({ message }) => message.dest === wrong.node);
  const carriers = toNode.filter((flight) => carries(flight, write));
  const endUs = createWorkEnds(records)(write);
  // A cut may stop the sender already when it connects.
  const first = carriers[0] ?? toNode.find(({ by, atUs }) => by === write.node && atUs <= endUs);
  const hasArrived = (carriers.length > 0 ? carriers : toNode).some(({ arrivedUs }) => arrivedUs !== null);
  if (first?.lost == null || wrong.node === write.node || hasArrived) return null;
  const step = flightId(first);
  return {
    calls: [write],
    faults: records.faults.filter(({ fromUs, toUs }) => fromUs <= first.atUs && first.atUs <= toUs),
    messages: [step],
    sentences: [
      sentence`Step ${{ step }} was lost, and no other message brought the data of step ${{ step: callId(write) }} to ${wrong.node}.`,
    ],
  };
}

/** Several equal messages with which a node has passed on the data of `write`, and which have all arrived. */
export function repeatClue(records: StoredRecords, write: Call, wrong: Call): Clue | null {
  const endUs = createWorkEnds(records)(write);
  const passed = carriersOf(records, write, wrong).filter(
    ({ by, atUs, arrivedUs }) => by === write.node && atUs <= endUs && arrivedUs !== null,
  );
  const byReceiver = Map.groupBy(passed, ({ message: { dest, body } }) => `${dest} ${body.type}`);
  const repeats = byReceiver.values().find(({ length }) => length > 1) ?? [];
  const [first] = repeats;
  if (first === undefined) return null;
  const [request, copy] = [{ step: callId(write) }, { step: flightId(first) }];
  return {
    calls: [write],
    messages: repeats.map(flightId),
    sentences: [
      sentence`${first.message.dest} got the data of step ${request} in ${`${repeats.length}`} messages, from step ${copy} on.`,
    ],
  };
}

function carriersOf(records: StoredRecords, write: Call, wrong: Call): readonly Flight[] {
  return messagesBetween(records, write, wrong).filter((flight) => carries(flight, write));
}

/** The messages among nodes from the start of one call to the end of another. */
function messagesBetween({ events }: StoredRecords, { invokedAtUs }: Call, last: Call): readonly Flight[] {
  const { toUs } = spanOf([last]);
  return events
    .filter((event) => event.kind === "message")
    .filter(({ atUs, by, message }) => invokedAtUs <= atUs && atUs <= toUs && !isClient(by) && !isClient(message.dest));
}

/** Whether a message has the key and all values of a request. A key may be a whole path, or its end. */
function carries({ message }: Flight, { request }: Call): boolean {
  const data = wordsOf(request).filter((word) => word !== request["path"]);
  const words = wordsOf(message.body).flatMap((word) => [word, word.replace(/.*\//, "")]);
  return data.length > 0 && data.every((word) => words.includes(word));
}
