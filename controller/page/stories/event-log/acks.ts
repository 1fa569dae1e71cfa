/** A partition's leader is cut off: once with `acks=1`, and once with `acks=all`. */

import type { EventLogEvent } from "../../../../sim/services/event-log/events.ts";
import { count } from "../../../base/words.ts";
import { EventLogState, type PartitionNow } from "../../tab/services/event-log/state.ts";
import { eventLogView } from "../../tab/services/event-log/view.ts";
import { type FilmSearch, required } from "../scene.ts";
import { answersOf, eventsOf, hasFailed, isWaiting, lastOf, lostOf, nextOf } from "../services.ts";
import type { Prediction, Story, StoryRun } from "../story.ts";

/** With this seed, pi-1 leads the partition. */
const cut: Omit<StoryRun, "experiment"> = {
  bench: "three-boards",
  seed: 13,
  acts: [
    { atUs: 3_000_000, name: "cut", target: "pi-1" },
    { atUs: 6_000_000, name: "heal", target: "pi-1" },
  ],
  untilUs: 9_000_000,
};

/** Many times the usual wait. */
const noticeableUs = 40_000;

const c1 = { client: "c1" };

export const acks: Story = {
  service: eventLogView,
  runs: { one: { ...cut, experiment: "quiet-acks-one" }, all: { ...cut, experiment: "quiet-acks-all" } },
  steps: [
    {
      title: "A partition",
      at: (run) => run.when((now) => isAtRest(now) && endOf(now, "pi-1") >= 2),
      text: "An event log, such as Kafka, keeps messages, called records, in a numbered list: a partition (not to be confused with a network partition). Each box is a record. It shows its number, called the offset, and its sender.",
      show: ["cluster"],
    },
    {
      title: "Replicas",
      at: (run) => run.when((now) => isAtRest(now) && endOf(now, "pi-1") > endOf(run, "pi-1")),
      text: "Each board has a copy of the partition, a replica. Clients send new records to the leader, pi-1; the other replicas copy them, and are “in sync” while they keep up.",
      claims: (now) => ({
        "pi-1 leads the partition": leaderOf(now) === "pi-1",
        "all are in sync": partitionOf(now).roles.isr.length === 3,
      }),
    },
    {
      title: "The high watermark",
      text: (now) =>
        `The leader's high watermark is ${partitionOf(now).highWatermark}: all in-sync replicas have the records below this offset. Only those may be read. Their boxes are solid; any others are dashed.`,
      claims: (now) => ({ "all have the records below it": isEven(now) }),
      show: ["cluster", "detail"],
    },
    {
      title: "acks=1",
      text: "To acknowledge a record is to tell its client that it is stored. With the setting acks=1, the leader does so as soon as it has the record itself.",
    },
    {
      title: "The cut",
      act: { prompt: "Cut the leader's cable.", button: "Cut pi-1's cable" },
      at: (run) => run.nextAct("cut").atUs + 1_000,
      text: "No replica can copy from pi-1 now. But the client c1 runs on pi-1 itself, and needs no cable to reach it.",
      claims: (now) => ({ "pi-1 is cut off": now.board("pi-1").isCutOff }),
    },
    {
      title: "The next record",
      predict: nextRecord("c1 sends its next record. What does pi-1 do?"),
      at: (run) => nextOf(run, "send", c1).toUs,
      text: (now) =>
        `pi-1 stores the record at offset ${lastOf(now, "send").result}, and acknowledges it. But the high watermark stays at ${partitionOf(now).highWatermark}: no other replica has this record.`,
      claims: (now) => ({
        "pi-1 still leads": leaderOf(now) === "pi-1",
        "it is above the high watermark": partitionOf(now).highWatermark === lastOf(now, "send").result,
      }),
    },
    {
      title: "A new leader",
      at: (run) => run.when((now) => lastOf(now, "send").board !== "pi-1"),
      text(now) {
        const { board, result, client } = lastOf(now, "send");
        return `pi-1 is silent, so the in-sync replica ${board} becomes the leader. It never got c1's record at offset ${result}, and stores a record from ${client} there.`;
      },
      claims: (now) => ({
        "pi-1 has acknowledged this offset too": answersOf(now, "send", { board: "pi-1" }).some(
          ({ result }) => result === lastOf(now, "send").result,
        ),
      }),
    },
    {
      title: "pi-1 goes on",
      at: (run) => run.nextAct("heal").atUs - 1,
      text: (now) =>
        `pi-1 cannot know that it was replaced, and goes on acknowledging c1's records. Now ${count(lostOf(now), "acknowledged record")} exist only on pi-1.`,
      claims: (now) => ({
        "pi-1 has several that the leader lacks": lostOf(now) > 1 && doomedOf(now) === lostOf(now),
      }),
    },
    {
      title: "pi-1 returns",
      predict: {
        question: "What becomes of these records when the cable is healed?",
        choices: [
          { text: "The new leader adds them", happens: (now) => lostOf(now) === 0 },
          { text: "pi-1 deletes them", happens: (now) => partitionOf(now).removals[0]?.board === "pi-1" },
        ],
      },
      at: (run) => run.when(hasReturned),
      text(now) {
        const late = deletedOf(now) - lostOf(now);
        return `A replica must match its leader, so pi-1 deletes them${late > 0 ? ` (and ${count(late, "record")} that the cut had delayed)` : ""} and copies the leader's. The ${count(lostOf(now), "acknowledged record")} are lost.`;
      },
      claims: (now) => ({ "records are lost": lostOf(now) > 0 }),
    },
    {
      title: "acks=all",
      run: "all",
      at: (run) => run.nextAct("cut").atUs + 1_000,
      text: "The same cut again, but with acks=all. Now the leader acknowledges a record only when all in-sync replicas have it.",
      claims: (now) => ({ "pi-1 leads, cut off": leaderOf(now) === "pi-1" && now.board("pi-1").isCutOff }),
    },
    {
      title: "The next record, again",
      predict: nextRecord("c1 sends its next record. What does pi-1 do now?"),
      at: (run) => afterCut(run).fromUs + noticeableUs,
      text: "pi-1 stores the record, but cannot move the high watermark past it. So it acknowledges nothing, and c1 waits.",
      claims: (now) => ({ "pi-1 has stored it": endOf(now, "pi-1") > (partitionOf(now).highWatermark ?? 0) }),
    },
    {
      title: "The wait ends",
      act: {
        prompt: "A new leader serves the other clients, and c1 still waits. Heal the cable.",
        button: "Heal pi-1's cable",
      },
      at: (run) => run.when((now) => hasReturned(now) && !isWaiting(now, "c1")),
      text: (now) =>
        `pi-1 deletes ${count(deletedOf(now), "record")} that it never acknowledged. c1 has collected ${count(sentSinceCut(now).length, "record")} during the cut, and sends them all to ${leaderOf(now)}: nothing is lost, but c1 had to wait until the cut was over.`,
      claims: (now) => ({
        "nothing is lost": lostOf(now) === 0 && !hasFailed(now, "c1"),
        "the new leader has acknowledged them": sentSinceCut(now).every(({ board }) => board === leaderOf(now)),
        "all are from the time of the cut": lastOf(now, "send", c1).fromUs < now.at(0).nextAct("heal").atUs,
      }),
    },
    {
      title: "The choice",
      text: "With acks=1, one cut can lose acknowledged records. With acks=all, it only makes clients wait. In lab 12 you find the faults that even acks=all does not survive.",
    },
  ],
};

function nextRecord(question: string): Prediction {
  return {
    question,
    choices: [
      { text: "It acknowledges it", happens: (now) => afterCut(now).toUs <= now.nowUs },
      { text: "It lets c1 wait", happens: (now) => isWaiting(now, "c1") },
      { text: "It reports an error", happens: (now) => hasFailed(now, "c1") },
    ],
  };
}

/** The acknowledgement of c1's first record after the cut. */
function afterCut(scene: FilmSearch) {
  return nextOf(scene.at(scene.at(0).nextAct("cut").atUs), "send", c1);
}

/** The acknowledgements of c1's records since the cut. */
function sentSinceCut(scene: FilmSearch) {
  return answersOf(scene, "send", c1).filter(({ fromUs }) => fromUs >= afterCut(scene).fromUs);
}

function findPartition(scene: FilmSearch): PartitionNow | undefined {
  const [partition] = new EventLogState()
    .moveTo(eventsOf<EventLogEvent>(scene, "event-log"), scene.nowUs, scene.film)
    .partitions.values();
  return partition;
}

function partitionOf(scene: FilmSearch): PartitionNow {
  return required(findPartition(scene), "partition");
}

function leaderOf(scene: FilmSearch): string | null {
  return partitionOf(scene).roles.leader;
}

function endOf(scene: FilmSearch, board: string): number {
  return partitionOf(scene).logs.get(board)?.endOffset ?? 0;
}

/** Whether every log ends at the high watermark. */
function isEven(scene: FilmSearch): boolean {
  const partition = findPartition(scene);
  return scene.boards.every((board) => partition?.logs.get(board)?.endOffset === (partition?.highWatermark ?? -1));
}

/** Whether all records are copied and acknowledged. */
function isAtRest(scene: FilmSearch): boolean {
  return isEven(scene) && scene.waiting.length === 0;
}

/** Whether pi-1 has deleted records, and is in sync again. */
function hasReturned(scene: FilmSearch): boolean {
  const { removals, roles } = partitionOf(scene);
  return removals[0]?.board === "pi-1" && roles.isr.includes("pi-1") && isEven(scene);
}

function deletedOf(scene: FilmSearch): number {
  const { fromOffset, toOffset } = required(partitionOf(scene).removals[0], "removal");
  return toOffset - fromOffset;
}

/** How many of pi-1's records the leader lacks. */
function doomedOf(scene: FilmSearch): number {
  const partition = partitionOf(scene);
  const log = required(partition.logs.get("pi-1"), "log of pi-1");
  return log.endOffset - partition.sharedEndOf(log);
}
