import { expect, test } from "vitest";
import type { Entry } from "../../../device/raft/types.ts";
import type { PeerMessage } from "../../../device/transport/protocol.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { allParts } from "../../experiment/parts.ts";
import type { RunEvent } from "../../experiment/run-result.ts";
import { Session } from "../../experiment/session.ts";
import { watchTree } from "./seen-tree.ts";

/** A change of the tree, without its time: messages show it a little later. */
type Change = { readonly index: number; readonly path: string };

function changesIn(events: readonly RunEvent[]): readonly Change[] {
  return events.flatMap((event) => (event.kind === "tree" ? [{ ...event, atUs: 0 }] : []));
}

/** Clients with a lock, while the leader changes: all messages between boards, and the changes that the boards made. */
function record() {
  const messages: { readonly atUs: number; readonly message: PeerMessage }[] = [];
  const events: RunEvent[] = [];
  const text =
    "duration: 12s\nworkload: { kind: lock, clients: 3, hold: 500ms }\nfaults: [{ fault: cut, target: leader, at: 4s, for: 3s }]";
  const run = new Session(
    parseExperiment(text, "locks.yaml"),
    parseBench("boards: 5", "bench.yaml"),
    {
      seed: 1,
      onEvent: (event) => events.push(event),
      watch: { sent: (message) => messages.push({ atUs: run.nowUs, message }) },
    },
    allParts,
  );
  run.to(12_000_000);
  return { messages, changes: changesIn(events) };
}

const recorded = record();

/** Derives the events from the messages, without the entries that are `missed`. */
function derive(missed: (entry: Entry) => boolean = () => false, lengthMax = Number.POSITIVE_INFINITY) {
  const events: RunEvent[] = [];
  let nowUs = 0;
  const receive = watchTree({ nowUs: () => nowUs, emit: (event) => events.push(event), lengthMax });
  for (const { atUs, message } of recorded.messages) {
    nowUs = atUs;
    if (message.type !== "append") receive(message);
    else receive({ ...message, entries: message.entries.filter((entry) => !missed(entry)) });
  }
  return events;
}

test("given only the messages between boards, with a change of leaders, then the tree is the one that the boards have", () => {
  const changes = changesIn(derive());
  expect(changes.length).toBeGreaterThan(20);
  expect(changes).toEqual(recorded.changes.slice(0, changes.length));
  expect(recorded.changes.length - changes.length).toBeLessThan(3);
});

test("given that the begin of a leader's term was missed, then the tree is still complete", () => {
  expect(derive(({ kind, term }) => kind === "empty" && term > 1)).toEqual(derive());
});

test("given an entry that was never received, then the tree counts as lost from there on", () => {
  const events = derive(({ index }) => index === 30);
  expect(events.filter(({ kind }) => kind === "treeLost")).toMatchObject([{ index: 30 }]);
  expect(events.at(-1)?.kind).toBe("treeLost");
  expect(changesIn(events)).toEqual(recorded.changes.filter(({ index }) => index < 30));
});

test("given more changes than may be recorded, then the record ends", () => {
  const events = derive(undefined, 2_000);
  expect(events.at(-1)?.kind).toBe("treeLost");
  expect(JSON.stringify(events).length).toBeLessThan(3_000);
});
