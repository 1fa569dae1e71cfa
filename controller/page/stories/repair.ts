/** The story of a log's repair: a follower checks the previous entry, and the leader backs up until the logs match (§3.5). */

import { overwrittenForUs } from "../tab/log-view/state.ts";
import { are, areLogsSettled, committers, holders } from "./log-facts.ts";
import type { FilmSearch } from "./scene.ts";
import type { Story } from "./story.ts";

const stale = "x = 2";
const request = { kind: "append", from: "pi-3", to: "pi-1", isReply: false, fate: "arrived" } as const;
const reply = { kind: "append", from: "pi-1", to: "pi-3", isReply: true } as const;

/** Whether a board's entries have exactly these terms. */
function hasTerms(now: FilmSearch, board: string, ...terms: readonly number[]): boolean {
  return now.log(board).terms.join() === terms.join();
}

/** The entry that the leader's latest append to pi-1 names as the previous one. */
function previousIndex(now: FilmSearch): number | undefined {
  const append = now.messages(request).at(-1);
  return append && append.number - append.entries;
}

/** The last moment before pi-1 handles the next append. */
function beforeCheck(run: FilmSearch): number {
  return run.nextMessage(request).endUs - 1;
}

export const repair: Story = {
  runs: {
    only: {
      bench: "three-boards",
      experiment: "quiet",
      paper: true,
      seed: 1,
      untilUs: 11_000_000,
      acts: [
        { atUs: 100_000, name: "timeOut", target: "pi-1" },
        { atUs: 1_000_000, name: "writeAt", target: "pi-1.x=1" },
        { atUs: 2_000_000, name: "cut", target: "pi-1" },
        { atUs: 2_020_000, name: "writeAt", target: "pi-1.x=2" },
        { atUs: 2_252_000, name: "timeOut", target: "pi-2" },
        { atUs: 4_200_000, name: "kill", target: "pi-2" },
        { atUs: 4_210_000, name: "start", target: "pi-2" },
        { atUs: 4_450_000, name: "timeOut", target: "pi-3" },
        { atUs: 5_000_000, name: "heal", target: "pi-1" },
      ],
    },
  },
  steps: [
    {
      title: "An entry without copies",
      at: () => 2_100_000,
      text: "pi-1 leads term 1, but its cable is cut. It has added x = 2 as entry 3, and cannot copy it. Every entry keeps the term in which it was added, shown as its colour.",
      claims: (now) => ({
        "only pi-1 has it": are(holders(now, stale), "pi-1"),
        "it is entry 3, of term 1": hasTerms(now, "pi-1", 1, 1, 1),
      }),
      show: ["cluster", "terms", "log", "entryTerm"],
      indexes: [3],
    },
    {
      title: "Another entry 3",
      at: () => 2_400_000,
      text: "pi-2 wins term 2, and begins it with an entry, as every new leader does. Now there are two different entries with the number 3.",
      claims: (now) => ({ "pi-2 leads": now.leader === "pi-2", "entry 3 differs": hasTerms(now, "pi-3", 1, 1, 2) }),
      messages: [],
      indexes: [3],
    },
    {
      title: "A third leader",
      from: () => 4_190_000,
      at: () => 4_600_000,
      text: "pi-2 restarts, and pi-3 wins term 3 and adds entry 4. We can see all three logs, but pi-3 sees only its own. It assumes that the others have the same entries 1 to 3.",
      claims: (now) => ({ "pi-3 leads": now.leader === "pi-3", "it has entry 4": hasTerms(now, "pi-3", 1, 1, 2, 3) }),
      messages: [],
      indexes: [3],
    },
    {
      title: "pi-1 returns",
      act: { prompt: "How will pi-3 find the difference? Plug the cable of pi-1 in.", button: "Plug it in" },
      at: (run) => run.nextMessage(request).sentUs - 1,
      text: "pi-1 learns of term 3, and follows pi-3. Its log has not changed yet.",
      claims: (now) => ({
        "it follows": now.board("pi-1").follows === "pi-3",
        "its log is the same": hasTerms(now, "pi-1", 1, 1, 1),
      }),
      messages: [],
      focus: ["pi-1"],
      indexes: [3],
    },
    {
      title: "The previous entry",
      at: beforeCheck,
      text: "pi-3 sends entry 4. Every append also names the entry just before the new ones, by its number and term: “This comes after entry 3 of term 2.”",
      claims: (now) => ({ "it names entry 3": previousIndex(now) === 3 }),
      messages: ["append"],
      indexes: [3],
    },
    {
      title: "The check",
      predict: {
        question: "pi-1 has three entries, and now gets entry 4. What does it do?",
        choices: [
          { text: "It adds entry 4", happens: (now) => now.log("pi-1").last === 4 },
          { text: "It rejects entry 4", happens: (now) => now.messages(reply).at(-1)?.number === 0 },
        ],
      },
      at: (run) => run.nextMessage(reply).endUs - 1,
      text: "On pi-1, entry 3 has term 1, not term 2. So pi-1 stores nothing, and answers “no match”. Otherwise x = 2 would stay in its log, and be applied on this board alone.",
      claims: (now) => ({ "its log is the same": hasTerms(now, "pi-1", 1, 1, 1) }),
      messages: ["append"],
      indexes: [3],
    },
    {
      title: "The second attempt",
      predict: {
        question: "pi-3 gets “no match”. What does it send next?",
        choices: [
          { text: "Entry 4 again", happens: (now) => previousIndex(now) === 3 },
          { text: "Entries 3 and 4", happens: (now) => previousIndex(now) === 2 },
          { text: "Its whole log", happens: (now) => previousIndex(now) === 0 },
        ],
      },
      at: beforeCheck,
      text: "The leader backs up, and sends entries 3 and 4: “These come after entry 2 of term 1.” After each “no match” it would back up further, at worst to the start of the log.",
      messages: ["append"],
      hidesReplies: true,
      indexes: [2],
    },
    {
      title: "A match",
      at: (run) => run.nextMessage(reply).endUs - 1,
      text: "pi-1 does have an entry 2 of term 1, so it accepts the append. Its own entry 3 conflicts with the new one: it deletes x = 2, which was never committed, and stores entries 3 and 4.",
      claims: (now) => ({
        "it has the leader's log": hasTerms(now, "pi-1", 1, 1, 2, 3),
        "x = 2 was not committed": committers(now.at(now.nowUs - 1_000), stale).length === 0,
      }),
      messages: ["append"],
      indexes: [2],
    },
    {
      title: "Why one entry is enough",
      at: ({ nowUs }) => nowUs + overwrittenForUs,
      text: "This is Raft's consistency check, and every append must pass it. So if two logs have an entry with the same number and term, they are equal up to there. That guarantee is called log matching.",
      claims: (now) => ({ "all logs are the same": areLogsSettled(now) }),
      messages: [],
      indexes: [4],
    },
  ],
};
