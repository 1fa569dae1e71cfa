/** Converts the reports of a learner's Raft to the parts of a film that our boards fill too: logs and votes. */

import type { Json } from "../../../device/json.ts";
import { isEqual } from "../../../device/machine/json-equal.ts";
import type { ReportedEntry } from "../../../device/node/raft-reports.ts";
import type { Flight, NodeEvent } from "../../../sim/nodes/nodes.ts";
import { ReportedLog } from "../../tester/report/story/reported-log.ts";
import { emptyWords, keyValueWords, shortText } from "./entry-words.ts";
import { LogRecorder } from "./log-recorder.ts";
import { Texts } from "./texts.ts";

/** The changes of each node's log, and of the values that its committed entries give. */
export function reportedLogs(nodes: readonly string[], events: readonly NodeEvent[]) {
  const texts = new Texts();
  const logs = new Map(nodes.map((node) => [node, new NodeLog(new LogRecorder(texts))]));
  for (const event of events) if ("node" in event) logs.get(event.node)?.add(event);
  const recorders = [...logs.values()].map(({ recorder }) => recorder);
  return LogRecorder.take(recorders, texts);
}

class NodeLog {
  readonly recorder: LogRecorder;
  readonly #log = new ReportedLog();
  readonly #values = new Map<string, Json>();
  #applied = 0;

  constructor(recorder: LogRecorder) {
    this.recorder = recorder;
  }

  add(event: NodeEvent): void {
    const { atUs } = event;
    const kept = this.#log.add(event);
    const { terms, commands, commitIndex } = this.#log;
    if (event.kind === "starts") {
      this.#applied = 0;
      this.#values.clear();
      this.recorder.setValues([], atUs);
    }
    const termAt = (index: number) => terms[index - 1] ?? null;
    const wordsAt = (index: number) => (termAt(index) === 0 ? "dummy" : wordsOf(commands[index - 1] ?? null));
    this.recorder.truncate(kept, atUs);
    this.recorder.read({ lastIndex: terms.length, commitIndex, snapshotIndex: 0, termAt, wordsAt }, atUs);
    for (; this.#applied < Math.min(commitIndex, terms.length); this.#applied += 1) {
      const { type, key, value, from, to, create_if_not_exists: creates } = commands[this.#applied]?.body ?? {};
      const name = shortText(nameOf(key));
      const held = this.#values.get(name);
      const swaps = type === "cas" && (held === undefined ? creates === true : isEqual(held, from ?? null));
      if (type !== "write" && !swaps) continue;
      const next = (swaps ? to : value) ?? null;
      this.#values.set(name, next);
      this.recorder.setValue(name, shortText(next), atUs);
    }
  }
}

/** The workload's keys are numbers, and `0 = 1` would read as an equation. */
function nameOf(key: Json | undefined): Json | undefined {
  return typeof key === "number" ? `key ${key}` : key;
}

function wordsOf(command: ReportedEntry["command"]): string {
  if (command === null) return emptyWords;
  const { type, key, value, from = null, to = null } = command.body;
  return keyValueWords(type, nameOf(key), type === "cas" ? [from, to] : value);
}

/** A message that asks for a vote, or grants one. */
export type VoteMessage = { readonly term: number; readonly isGranted: boolean };

/** In real time, the lines of one turn arrive within this time. */
const turnUs = 2_000;

/**
 * Finds the messages of elections, whatever their format. In the turn in which a node votes, its first message to the
 * candidate is the vote, and a candidate's first message to each node is its request.
 */
export function voteMessages(events: readonly NodeEvent[]): ReadonlyMap<Flight, VoteMessage> {
  const found = new Map<Flight, VoteMessage>();
  const latest = new Map<
    string,
    { readonly atUs: number; readonly term: number; readonly for: string; readonly sentTo: Set<string> }
  >();
  for (const event of events) {
    if (event.kind === "report" && event.report.type === "raft_vote") {
      latest.set(event.node, { ...event.report, atUs: event.atUs, sentTo: new Set() });
    }
    if (event.kind !== "message") continue;
    const [vote, { dest }] = [latest.get(event.by), event.message];
    if (vote === undefined || event.atUs - vote.atUs > turnUs || vote.sentTo.has(dest)) continue;
    vote.sentTo.add(dest);
    if (vote.for === dest || vote.for === event.by) found.set(event, { term: vote.term, isGranted: vote.for === dest });
  }
  return found;
}
