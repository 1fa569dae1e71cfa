/** The story “Push and pull”: the same write, when the leader sends entries and when followers fetch them. */

import { endOfFetch } from "../film/fetches.ts";
import { messageAt } from "../film/film-message.ts";
import { areLogsSettled, boardsWithX, committers, holders, indexOf } from "./log-facts.ts";
import { type FilmSearch, type NamedMessage, required } from "./scene.ts";
import type { Story, StoryRun } from "./story.ts";

const written = "x = 1";
const fetches = { kind: "fetch", isReply: false } as const;

const either: StoryRun = {
  bench: "three-boards",
  experiment: "quiet",
  seed: 1,
  untilUs: 2_000_000,
  acts: [
    { atUs: 100_000, name: "timeOut", target: "pi-1" },
    { atUs: 1_025_000, name: "writeAt", target: "pi-1.x=1" },
  ],
};

/** Three heartbeat intervals. */
const quietUs = 160_000;

function writtenUs(now: FilmSearch): number {
  return now.at(0).nextAct("writeAt").atUs;
}

/** How long the leader kept the fetch of pi-2 that it answered last. */
function parkedUs(now: FilmSearch): number {
  const { row, endUs } = required(now.messages({ ...fetches, from: "pi-2" }).at(-2), "answered fetch of pi-2");
  return endOfFetch(now.film, messageAt(now.film, row)).atUs - endUs;
}

/** The last fetch that pi-2 has sent. */
function lastFetch(now: FilmSearch): NamedMessage {
  return required(now.messages({ ...fetches, from: "pi-2" }).at(-1), "fetch of pi-2");
}

/** The followers' messages that report the written entry, and have arrived. */
function reports(now: FilmSearch): readonly NamedMessage[] {
  return now.messages({ to: "pi-1", number: indexOf(now, written) }).filter(({ endUs }) => endUs <= now.nowUs);
}

export const pull: Story = {
  runs: { push: { ...either, replication: "push" }, pull: { ...either, replication: "pull" } },
  steps: [
    {
      title: "Push",
      run: "push",
      from: ({ nowUs }) => nowUs - quietUs,
      at: (run) => run.nextAct("writeAt").atUs - 1,
      text: "So far, the leader has always spoken first. It sends, or pushes, heartbeats and entries, and the followers only reply.",
      claims: (now) => ({ "pi-1 leads": now.leader === "pi-1" }),
      show: ["cluster", "log", "values", "client"],
      messages: ["heartbeat"],
      hidesReplies: true,
    },
    {
      title: "Pull",
      run: "pull",
      from: (now) => lastFetch(now).sentUs,
      at: (run) => run.at(run.nextAct("writeAt").atUs - quietUs).nextMessage({ ...fetches, from: "pi-2" }).endUs,
      text: "Raft also works the other way round. Each follower, here pi-2, asks the leader: “What comes after my last entry?” This request is called a fetch.",
      claims: (now) => ({
        "pi-1 leads": now.leader === "pi-1",
        "it pushes nothing": now.messages({ kind: "append" }).length + now.messages({ kind: "heartbeat" }).length === 0,
      }),
      messages: ["fetch"],
      hidesReplies: true,
    },
    {
      title: "Nothing new",
      predict: {
        question: "The leader has no new entry. What does it do with the fetch?",
        choices: [
          { text: "It answers “nothing” at once", happens: (now) => parkedUs(now) < 1_000 },
          { text: "It keeps the fetch waiting", happens: (now) => parkedUs(now) >= 1_000 },
        ],
      },
      at: (run) => run.nextAct("writeAt").atUs - 1,
      text: (now) =>
        `The leader parks the fetch until it has news. After ${now.film.bench.timing.heartbeatMs} ms at most it answers anyway, which serves as a heartbeat, and the follower fetches again.`,
      claims: (now) => ({ "it answers in time": parkedUs(now) <= now.film.bench.timing.heartbeatMs * 1_000 }),
      messages: ["fetch"],
    },
    {
      title: "A write",
      show: ["cluster", "log", "values", "client", "fetches"],
      from: (now) => now.at(0).nextAct("writeAt").atUs - 1,
      act: { prompt: "Both fetches are parked. Now give the leader some news.", button: "Write x = 1" },
      at: (run) => run.when((now) => holders(now, written).length === 3),
      text: "The leader answers both parked fetches with the new entry. As with push, that takes just one message for each follower.",
      claims: (now) => ({
        "it is fetched": now.messages({ kind: "fetch", isReply: true, entries: 1 }, writtenUs(now)).length === 2,
      }),
      messages: ["fetch"],
    },
    {
      title: "Who has the entry?",
      predict: {
        question:
          "With push, a follower acknowledges each entry. With pull, how does the leader learn that it is stored?",
        choices: [
          {
            text: "From a separate acknowledgement",
            happens: (now) => reports(now).some(({ isReply }) => isReply),
          },
          { text: "From the next fetch", happens: (now) => reports(now).some(({ isReply }) => !isReply) },
          { text: "It never does", happens: (now) => reports(now).length === 0 },
        ],
      },
      at: (run) => run.when((now) => committers(now, written).length > 0),
      text: (now) =>
        `A follower stores entry ${indexOf(now, written)}, and only then asks what comes after it. So its next fetch is the acknowledgement, and the leader counts fetches to find a majority.`,
      show: ["cluster", "log", "values", "client", "fetches", "copies"],
      messages: ["fetch"],
    },
    {
      title: "The same result",
      at: (run) => run.when((now) => boardsWithX(now, 1).length === 3),
      text: "The commit is news too, so the leader answers these fetches at once. All boards end with the same log, as with push. Only who speaks first differs: the Raft paper pushes, and Kafka's Raft pulls.",
      claims: (now) => ({
        "the logs have settled": areLogsSettled(now),
        "the write succeeded": now.lastAnswer().outcome === "ok",
      }),
      messages: ["fetch"],
    },
  ],
};
