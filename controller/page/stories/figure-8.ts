/**
 * The story “Figure 8”, after that figure of the Raft paper (§3.6.2). Leaders begin their terms with an entry, and send entries
 * one at a time. Cuts of the trunk take the place of the crashes of the paper's S1.
 */

import { are, areLogsSettled, boardsWithX, committers, entriesOf, holders, indexOf } from "./log-facts.ts";
import { type FilmSearch, required } from "./scene.ts";
import type { Cue, Story, StoryRun } from "./story.ts";

const old = "x = 2";
const four = ["pi-1", "pi-2", "pi-3", "pi-4"];
const withCopies = ["cluster", "logs", "lastTerm", "terms", "copies"] as const;
const withVotes = ["cluster", "logs", "lastTerm", "terms", "votes"] as const;

/** Time for a board to store an entry, and for its leader to count it. */
const storedUs = 30_000;

const untilTerm3: StoryRun = {
  bench: "two-and-three",
  experiment: "one-entry-at-a-time",
  paper: true,
  seed: 1,
  acts: [
    { atUs: 100_000, name: "timeOut", target: "pi-1" },
    { atUs: 1_000_000, name: "writeAt", target: "pi-1.x=1" },
    { atUs: 1_500_000, name: "cut", target: "trunk" },
    { atUs: 1_520_000, name: "writeAt", target: "pi-1.x=2" },
    { atUs: 1_600_000, name: "drop", target: "pi-5.pi-3.append" },
    { atUs: 1_600_000, name: "drop", target: "pi-5.pi-4.append" },
    { atUs: 1_752_000, name: "timeOut", target: "pi-5" },
  ],
};

const pi5Fails: Cue = {
  at: (run) => run.when((now) => now.board("pi-5").state === "leader") + storedUs,
  acts: [
    { name: "off", target: "pi-5" },
    { name: "heal", target: "trunk", afterUs: 1_000 },
    { name: "timeOut", target: "pi-1", afterUs: 200_000 },
  ],
};

const pi5Returns = [
  { name: "cut", target: "trunk", afterUs: storedUs },
  { name: "start", target: "pi-5", afterUs: storedUs + 1_000 },
] as const;

const onlyOldEntrySpreads: Cue = {
  at: (run) => run.when((now) => holders(now, old).length === 4),
  acts: [{ name: "drop", target: "pi-1.pi-3.append" }, { name: "drop", target: "pi-1.pi-4.append" }, ...pi5Returns],
};

const newEntrySpreads: Cue = { at: (run) => run.when((now) => holdersOfTerm(now, 3).length === 4), acts: pi5Returns };

const readersDisagree: Cue = {
  at: (run) => run.when((now) => holders(now, old).length === 2) + storedUs,
  acts: [
    { name: "heal", target: "trunk", afterUs: 200_000 },
    { name: "readAt", target: "pi-1.x", afterUs: 1_700_000 },
    { name: "readAt", target: "pi-5.x", afterUs: 1_750_000 },
  ],
};

/** The boards that have an entry of this term. */
function holdersOfTerm(scene: FilmSearch, term: number): readonly string[] {
  return scene.boards.filter((board) => entriesOf(scene, board).some((entry) => entry.term === term));
}

/** The last moment before the trunk is cut again. */
function beforeSecondCut(run: FilmSearch): number {
  return run.at(run.when((now) => holders(now, old).length === 4)).nextAct("cut").atUs - 1;
}

/** Whether a board of the large side has won a term after pi-1's second one. */
function hasFourthLeader(now: FilmSearch): boolean {
  return now.boardsThatAre("leader").some((board) => now.board(board).term > 3);
}

export const figure8: Story = {
  runs: {
    broken: {
      ...untilTerm3,
      mutant: "commits-an-old-term-by-counting",
      cues: [pi5Fails, onlyOldEntrySpreads, readersDisagree],
    },
    waits: { ...untilTerm3, cues: [pi5Fails, onlyOldEntrySpreads] },
    commits: { ...untilTerm3, cues: [pi5Fails, newEntrySpreads] },
  },
  steps: [
    {
      title: "A rule that sounds right",
      run: "broken",
      at: (run) => run.nextAct("cut").atUs - 1,
      text: "These five boards follow a rule that sounds right: “Every entry on a majority is committed.” Figure 8 of the Raft paper shows how it goes wrong.",
      claims: (now) => ({ "x is 1": boardsWithX(now, 1).length === 5, "pi-1 leads": now.leader === "pi-1" }),
      show: withCopies,
    },
    {
      title: "Term 1: two copies",
      at: (run) => run.when((now) => holders(now, old).length === 2) + 5_000,
      text: (now) =>
        `It begins like “Two against three”. The network splits, and entry ${indexOf(now, old)}, x = 2, gets only 2 of 5 copies.`,
      claims: (now) => ({ "pi-1 and pi-2 have it": are(holders(now, old), "pi-1", "pi-2") }),
      focus: ["pi-1", "pi-2"],
    },
    {
      title: "Term 2: a rival entry",
      at: (run) => run.nextAct("off").atUs + 1,
      text: (now) =>
        `pi-5 wins term 2, and adds its own entry ${indexOf(now, old)}. We drop its two messages with that entry, as a network may. Then it loses power, but the entry stays on its disk.`,
      claims: (now) => ({
        "only pi-5 has an entry of term 2": are(holdersOfTerm(now, 2), "pi-5"),
        "it has the same index": now.log("pi-5").last === indexOf(now, old),
        "pi-5 is off": are(now.boardsThatAre("down"), "pi-5"),
      }),
      focus: ["pi-5"],
      indexes: (now) => [indexOf(now, old)],
    },
    {
      title: "Term 3: pi-1 again",
      act: { prompt: "Join the two sides again.", button: "Heal the cable" },
      at: (run) => run.when((now) => holdersOfTerm(now, 3).length > 0),
      text: (now) =>
        `pi-1 wins term 3, and begins it with entry ${now.log("pi-1").last}. Now it sends the others what they lack, one entry at a time.`,
      claims: (now) => ({ "pi-1 leads in term 3": now.leader === "pi-1" && now.board("pi-1").term === 3 }),
      focus: ["pi-1"],
    },
    {
      title: "An old entry on a majority",
      at: beforeSecondCut,
      text: "The old entry x = 2, from term 1, now has 4 of 5 copies. So pi-1 commits it, and sets its x to 2. We drop the two messages that would bring pi-3 and pi-4 the entry of term 3.",
      claims: (now) => ({
        "four boards have it": are(holders(now, old), ...four),
        "pi-1 has applied it": boardsWithX(now, 2).includes("pi-1"),
      }),
      focus: four,
      indexes: (now) => [indexOf(now, old)],
    },
    {
      title: "A second split",
      act: { prompt: "pi-3 and pi-4 have no entry of term 3 yet. Cut the cable now.", button: "Cut the cable" },
      at: (run) => run.when((now) => now.board("pi-5").state !== "down"),
      text: "The network splits again, and pi-5 comes back with its log. Its entries are dashed, because after a restart only a leader can tell it what is committed.",
      claims: (now) => ({ "only the two have an entry of term 3": are(holdersOfTerm(now, 3), "pi-1", "pi-2") }),
      focus: ["pi-3", "pi-4", "pi-5"],
    },
    {
      title: "The rule for votes",
      text: "pi-3, pi-4 and pi-5 need a leader. A board votes only for a log that is at least as new as its own. The term of the last entry decides, and only then the length.",
      show: withVotes,
      focus: ["pi-3", "pi-4", "pi-5"],
      indexes: (now) => [indexOf(now, old)],
    },
    {
      title: "Who wins?",
      predict: {
        question: "Look at the last entries of pi-3, pi-4 and pi-5. Who will win the election?",
        choices: [
          { text: "pi-3 or pi-4, which have x = 2", happens: (now) => ["pi-3", "pi-4"].includes(now.leader) },
          { text: "pi-5, which lacks it", happens: (now) => now.leader === "pi-5" },
        ],
      },
      at: (run) => run.when(hasFourthLeader),
      text: "pi-5's log ended in term 2, and theirs in term 1. So pi-5's log counts as newer. Term 4 has no winner; then pi-5 wins term 5, although it lacks x = 2, and adds an entry.",
      claims: (now) => ({
        "their logs end in term 1": ["pi-3", "pi-4"].every((board) => now.log(board).terms.at(-1) === 1),
        "it leads term 5": now.board("pi-5").term === 5,
        "pi-5 lacks x = 2": are(holders(now, old), ...four),
      }),
      focus: ["pi-3", "pi-4", "pi-5"],
    },
    {
      title: "A committed entry is lost",
      at: (run) => run.when((now) => holders(now, old).length === 0 && areLogsSettled(now)),
      text: "The leader's log wins, also after the cable is healed: x = 2 is overwritten everywhere. But pi-1 and pi-2 have already applied it, and cannot take that back.",
      claims: (now) => ({
        "x is 2 at pi-1 and pi-2": are(boardsWithX(now, 2), "pi-1", "pi-2"),
        "x is 1 at pi-5": boardsWithX(now, 1).includes("pi-5"),
      }),
    },
    {
      title: "A wrong answer",
      act: { prompt: "Read x twice: first at pi-1, then at pi-5.", button: "Read x twice" },
      at: (run) => run.at(run.nextAnswer({ op: "read" }).toUs).nextAnswer({ op: "read" }).toUs,
      text: "pi-1 answers 2, and then pi-5 answers 1, although no client wrote 1 again. A value that you have seen is gone: that is not linearizable, so the rule is wrong.",
      claims: ({ film: { summary }, nowUs }) => ({
        "the checker finds this answer wrong": summary.contradiction?.atUs === nowUs,
      }),
      show: [...withVotes, "client"],
      focus: ["pi-1", "pi-5"],
    },
    {
      title: "What allowed it",
      at: (run) => required(run.film.summary.failure, "broken invariant").atUs,
      text: "Back to the mistake: pi-1 commits an entry of term 1 only because it has counted the copies. But pi-5, with an entry of term 2, can still be elected and overwrite it.",
      claims: (now) => ({ "pi-1 has just committed it": are(committers(now, old), "pi-1") }),
      show: withCopies,
      focus: ["pi-1", "pi-5"],
      indexes: (now) => [indexOf(now, old)],
    },
    {
      title: "The right rule",
      run: "waits",
      at: beforeSecondCut,
      text: "The same run, now with Raft's real rule: a leader counts copies only of entries from its own term. x = 2 is from term 1, so it stays uncommitted, even with 4 of 5 copies.",
      claims: (now) => ({
        "pi-1 leads in term 3": now.leader === "pi-1" && now.board("pi-1").term === 3,
        "four boards have it": are(holders(now, old), ...four),
        "it is not committed": committers(now, old).length === 0,
      }),
      show: withCopies,
      focus: four,
      indexes: (now) => [indexOf(now, old)],
    },
    {
      title: "The same faults again",
      predict: {
        question:
          "In a moment the cable is cut again, and pi-5 comes back. Does the right rule keep x = 2 on pi-3 and pi-4?",
        choices: [
          { text: "Yes, now it stays", happens: (now) => holders(now, old).includes("pi-3") },
          { text: "No, it is overwritten again", happens: (now) => !holders(now, old).includes("pi-3") },
        ],
      },
      at: (run) => run.when((now) => hasFourthLeader(now) && now.log("pi-3").committed > indexOf(now, old)),
      text: "pi-5 wins and overwrites it, as before. But this time no board has applied x = 2, and no client has seen it, so no harm is done.",
      claims: (now) => ({
        "pi-5 leads": now.leader === "pi-5",
        "no board has applied it": boardsWithX(now, 2).length === 0,
        "the run is valid": now.film.summary.contradiction === null && now.film.summary.failure === null,
      }),
      focus: ["pi-3", "pi-4", "pi-5"],
    },
    {
      title: "How an old entry commits",
      run: "commits",
      at: beforeSecondCut,
      text: (now) =>
        `Once more, but the cable lasts a moment longer: entry ${now.log("pi-1").last}, from pi-1's own term, reaches a majority too. That commits it, and with it all entries before it.`,
      claims: (now) => ({
        "four boards have the entry of term 3": are(holdersOfTerm(now, 3), ...four),
        "x = 2 is committed": committers(now, old).includes("pi-1"),
      }),
      focus: four,
      indexes: (now) => [now.log("pi-1").last],
    },
    {
      title: "Can pi-5 still win?",
      predict: {
        question: "In a moment the cable is cut again, and pi-5 comes back. Who will win this time?",
        choices: [
          { text: "pi-3 or pi-4", happens: (now) => ["pi-3", "pi-4"].includes(now.leader) },
          { text: "pi-5", happens: (now) => now.leader === "pi-5" },
        ],
      },
      at: (run) => run.when((now) => committers(now, old).includes("pi-5")),
      text: ({ leader }) =>
        `The logs of pi-3 and pi-4 ended in term 3, so pi-5 could not get their votes. ${leader} wins, and x = 2 stays: every later leader has all committed entries. That guarantee is called leader completeness.`,
      show: withVotes,
      claims: (now) => ({ "all boards have x = 2": holders(now, old).length === 5 }),
      focus: ["pi-3", "pi-4", "pi-5"],
    },
  ],
};
