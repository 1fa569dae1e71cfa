import { expect, test } from "vitest";
import type { EventLogEvent } from "../../../../../sim/services/event-log/events.ts";
import { lossSentences, memberSentences, roleOf, watermarkSentence } from "./sentences.ts";
import { EventLogState } from "./state.ts";

const at = (second: number) => ({ atUs: second * 1_000_000, index: second, topic: "events", partition: 0 });

function roles(second: number, leader: string | null, leaderEpoch: number, isr: string, elr = ""): EventLogEvent {
  return { ...at(second), kind: "partition", replicas: [..."abc"], leader, leaderEpoch, isr: [...isr], elr: [...elr] };
}

function log(second: number, board: string, highWatermark: number, endOffset: number, lastEpoch = 0): EventLogEvent {
  return { ...at(second), kind: "replicaLog", board, startOffset: 0, highWatermark, endOffset, lastEpoch };
}

/** Returns the sentences about the partition at any second. All calls share one state, as the panel's frames do. */
function reader(events: readonly EventLogEvent[]): (second: number) => readonly string[] {
  const state = new EventLogState();
  return (second) => {
    const partitions = [...state.moveTo(events, second * 1_000_000).partitions.values()];
    return partitions.flatMap((partition) => [watermarkSentence(partition), ...lossSentences(partition)]);
  };
}

const inSync = [roles(0, "a", 0, "abc"), ...[..."abc"].map((board) => log(1, board, 10, 10))];
const cutLeader = [...inSync, log(2, "a", 10, 14), roles(3, "b", 2, "bc"), log(4, "a", 10, 19), log(4, "b", 25, 25, 2)];

test("given a leader that is cut off, then its records are above the high watermark, then doomed, then deleted", () => {
  const sentencesAt = reader([...cutLeader, log(5, "a", 10, 10), log(6, "a", 25, 25, 2)]);
  const deleted = "At 5.00 s, a deleted 9 records from offset 10 on, to match the leader.";
  expect(sentencesAt(6)).toEqual(["High watermark 25; no record above it.", deleted]);
  expect(sentencesAt(2)).toEqual(["High watermark 10; 4 records above it."]);
  expect(sentencesAt(4)[1]).toBe("a has 9 records that the new leader lacks.");
});

test("when a replica truncates and catches up between two samples, then the truncation is shown", () => {
  expect(reader([...cutLeader, log(5, "a", 25, 25, 2)])(5).slice(1)).toEqual([
    "At 5.00 s, a deleted 9 records from offset 10 on, to match the leader.",
  ]);
});

test("when a follower copies the new leader's records, then none is shown as lost", () => {
  const events = [...inSync, roles(3, "b", 2, "bc"), log(4, "c", 10, 12, 2), log(4, "b", 12, 13, 2)];
  expect(reader(events)(4)).toEqual(["High watermark 12; 1 record above it."]);
});

test("when the last in-sync replica leads again with a shorter log, then the others' records are doomed", () => {
  const sentencesAt = reader([...inSync, roles(2, null, 1, ""), roles(3, "a", 2, "a"), log(4, "a", 6, 6)]);
  expect(sentencesAt(2)).toEqual(["No replica leads: clients can neither write nor read."]);
  expect(sentencesAt(4).slice(1)).toEqual([
    "At 4.00 s, a came back without 4 records from offset 6 on.",
    "b has 4 records that the new leader lacks.",
    "c has 4 records that the new leader lacks.",
  ]);
});

test("given samples older than the high watermark, then only the logs of in-sync replicas have reached it", () => {
  const events = [...inSync, roles(2, "a", 0, "ab"), log(3, "a", 12, 13)];
  const [partition] = new EventLogState().moveTo(events, 3_000_000).partitions.values();
  expect([..."abc"].map((board) => partition?.logs.get(board)?.endOffset)).toEqual([13, 12, 10]);
});

test("given an eligible leader, then its role differs from that of another replica outside the ISR", () => {
  const [partition] = new EventLogState().moveTo([roles(0, "a", 0, "a", "c")], 0).partitions.values();
  expect([..."abc"].map((board) => partition && roleOf(partition, board))).toEqual([
    "leader",
    "out of sync",
    "may take over",
  ]);
});

test("given a consumer that was removed from its group, then its belief is shown until it gives up its partitions", () => {
  const generation = (second: number, client: string): EventLogEvent => {
    return {
      ...at(second),
      kind: "generation",
      group: "g",
      generation: second,
      members: [{ client, partitions: [0] }],
    };
  };
  const assigned = (second: number, partitions: readonly number[]): EventLogEvent => {
    return { ...at(second), kind: "assigned", client: "c1", board: "a", generation: 1, partitions };
  };
  const events = [generation(1, "c1"), assigned(2, [0]), generation(3, "c2"), assigned(4, [])];
  const sentencesAt = (second: number) =>
    [...new EventLogState().moveTo(events, second * 1_000_000).groups.values()].flatMap(memberSentences);
  expect(sentencesAt(2)).toEqual(["c1 reads partition 0."]);
  expect(sentencesAt(3)[1]).toBe("c1 was removed, but believes that it still has partition 0.");
  expect(sentencesAt(4)).toEqual(["c2 reads partition 0."]);
});
