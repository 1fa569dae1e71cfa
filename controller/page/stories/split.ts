/** The story “Two against three”: why a minority cannot commit, and what becomes of its entries. */

import { overwrittenForUs } from "../tab/log-view/state.ts";
import { are, areLogsSettled, boardsWithX, committers, entriesOf, holders, indexOf } from "./log-facts.ts";
import type { FilmSearch } from "./scene.ts";
import type { Story } from "./story.ts";

const [lost, kept] = ["x = 2", "x = 3"];
const two = ["pi-1", "pi-2"];
const three = ["pi-3", "pi-4", "pi-5"];

/** The fewest boards that two majorities have in common. */
function sharedMin({ boards: { length } }: FilmSearch): number {
  return 2 * (Math.floor(length / 2) + 1) - length;
}

export const split: Story = {
  runs: {
    only: {
      bench: "two-and-three",
      experiment: "quiet",
      paper: true,
      seed: 1,
      untilUs: 13_000_000,
      acts: [
        { atUs: 100_000, name: "timeOut", target: "pi-1" },
        { atUs: 1_000_000, name: "writeAt", target: "pi-1.x=1" },
        { atUs: 2_000_000, name: "cut", target: "trunk" },
        { atUs: 2_020_000, name: "writeAt", target: "pi-1.x=2" },
        { atUs: 2_252_000, name: "timeOut", target: "pi-4" },
        { atUs: 3_000_000, name: "writeAt", target: "pi-4.x=3" },
        { atUs: 4_500_000, name: "heal", target: "trunk" },
      ],
    },
  },
  steps: [
    {
      title: "Two switches",
      at: (run) => run.nextAct("cut").atUs - 1,
      text: "pi-1 leads, and x is 1 on all five boards. Two are plugged into one switch and three into another, with a single cable between the switches.",
      claims: (now) => ({ "pi-1 leads": now.leader === "pi-1", "x is 1": boardsWithX(now, 1).length === 5 }),
      show: ["cluster", "terms", "log", "values", "client"],
    },
    {
      title: "The split",
      act: { prompt: "Cut the cable between the two switches.", button: "Cut the cable" },
      at: (run) => run.nextAct("cut").atUs + 1,
      text: "Now it is two against three: no message gets from one side to the other. We see the two groups, but no board has noticed yet, and pi-1 still believes that it leads.",
      claims: (now) => ({ "pi-1 leads, cut off": now.leader === "pi-1" && now.board("pi-1").isCutOff }),
    },
    {
      title: "A write on the small side",
      act: { prompt: "You can still reach both sides. Ask pi-1 to set x to 2.", button: "Write x = 2 at pi-1" },
      at: (run) => run.when((now) => holders(now, lost).length === 2) + 5_000,
      text: (now) =>
        `pi-1 adds x = 2 as entry ${indexOf(now, lost)}, and pi-2 gets a copy. The copies for the other three cannot pass the cut.`,
      claims: (now) => ({ "the two have the entry": are(holders(now, lost), ...two) }),
      show: ["cluster", "terms", "log", "values", "client", "votes", "copies"],
      focus: two,
    },
    {
      title: "Two copies",
      predict: {
        question: "Every board that pi-1 can reach has stored x = 2. Will pi-1 commit it?",
        choices: [
          { text: "Yes, its whole side has it", happens: (now) => committers(now, lost).length > 0 },
          { text: "No, two copies are too few", happens: (now) => committers(now, lost).length === 0 },
        ],
      },
      at: (run) => run.nowUs + 150_000,
      text: "A commit needs a majority of all five boards, reachable or not: three. With 2 of 5 copies, the entry stays uncommitted, x stays 1, and you get no answer.",
      claims: (now) => ({
        "pi-1 still leads": now.leader === "pi-1",
        "x is 1": boardsWithX(now, 1).length === 5,
        "the client waits": now.waiting.length === 1,
      }),
      focus: two,
    },
    {
      title: "The large side",
      predict: {
        question: "The other three get no more heartbeats. Can they elect a leader without pi-1 and pi-2?",
        choices: [
          { text: "Yes, three votes are enough", happens: (now) => three.includes(now.leader) },
          { text: "No, they must wait for the cable", happens: (now) => !three.includes(now.leader) },
        ],
      },
      at: (run) => run.when((now) => three.every((board) => now.log(board).last === indexOf(now, lost))),
      messages: ["vote"],
      text: (now) =>
        `With 3 of 5 votes, pi-4 becomes the leader of term 2. It has never seen x = 2, so its own first entry also gets the number ${indexOf(now, lost)}.`,
      claims: (now) => ({
        "pi-4 leads in term 2": now.leader === "pi-4" && now.board("pi-4").term === 2,
        "only the two have x = 2": are(holders(now, lost), ...two),
      }),
      focus: three,
    },
    {
      title: "A write on the large side",
      act: { prompt: "Now ask the new leader, pi-4, to set x to 3.", button: "Write x = 3 at pi-4" },
      at: (run) => run.when((now) => boardsWithX(now, 3).length === 3),
      text: "pi-4 counts 3 of 5 copies, a majority. It commits x = 3 and answers you: the large side works as before.",
      claims: (now) => ({
        "the three have committed it": are(committers(now, kept), ...three),
        "the write succeeded": now.lastAnswer({ op: "write", value: "3" }).outcome === "ok",
      }),
      focus: three,
    },
    {
      title: "Why not two?",
      text: "Why is the small side not allowed to commit? If two copies were enough, x would now be 2 on the small side and 3 on the large one, and both would be final. That failure is called split brain.",
      claims: (now) => ({ "the two still have x = 2": are(holders(now, lost), ...two) }),
    },
    {
      title: "Two majorities",
      predict: {
        question: "Could five boards split in some other way, so that both sides have a majority?",
        choices: [
          { text: "Yes, with bad luck", happens: (now) => sharedMin(now) < 1 },
          { text: "No, never", happens: (now) => sharedMin(now) >= 1 },
        ],
      },
      text: "Two sides of three would need six boards, and there are only five. So at most one side can commit.",
    },
    {
      title: "The shared board",
      text: "For a majority, pi-1 and pi-2 would need a third board, such as pi-3. But pi-3 is already part of the other majority: any two majorities share a board. This is called quorum intersection.",
      claims: (now) => ({ "pi-3 follows pi-4": now.board("pi-3").follows === "pi-4" }),
      focus: [...two, "pi-3"],
    },
    {
      title: "No answer",
      at: (run) => run.nextAnswer({ op: "write", value: "2" }).toUs,
      text: "Your write of x = 2 times out, without an answer. pi-1 still believes that it leads term 1. That does no harm, because it can commit nothing.",
      claims: (now) => ({
        "the outcome is unknown": now.lastAnswer().outcome === "unknown",
        "both lead": are(now.boardsThatAre("leader"), "pi-1", "pi-4"),
      }),
      focus: two,
    },
    {
      title: "The cable is back",
      act: { prompt: "Repair the cut between the two sides.", button: "Repair the cable" },
      at: (run) => run.nextAct("heal").atUs + 1,
      text: (now) =>
        `The sides can talk again, but their logs disagree. Entry ${indexOf(now, lost)} is x = 2 from term 1 on two boards, and an entry of term 2 on the other three.`,
      claims: (now) => ({
        "the three have an entry of term 2 there": three.every(
          (board) => entriesOf(now, board)[indexOf(now, lost) - 1]?.term === 2,
        ),
      }),
    },
    {
      title: "What becomes of x = 2?",
      predict: {
        question: "All five logs must become the same. What happens to x = 2?",
        choices: [
          { text: "It is applied late, after x = 3", happens: (now) => boardsWithX(now, 2).length > 0 },
          {
            text: "It is kept, before x = 3",
            happens: (now) => holders(now, lost).length > 0 && boardsWithX(now, 2).length === 0,
          },
          { text: "It is thrown away", happens: (now) => holders(now, lost).length === 0 },
        ],
      },
      at: (run) => run.when(areLogsSettled),
      text: "pi-1 and pi-2 see the higher term, and follow pi-4. The leader's log wins: they throw x = 2 away, and overwrite it with pi-4's entries.",
      claims: (now) => ({ "both follow pi-4": two.every((board) => now.board(board).follows === "pi-4") }),
      focus: two,
    },
    {
      title: "No guarantee was broken",
      at: ({ nowUs }) => nowUs + overwrittenForUs + 1,
      messages: [],
      text: "Losing x = 2 breaks no guarantee: it was never committed, and you were never told “Done”. Both committed writes, x = 1 and x = 3, are still there.",
      claims: (now) => ({
        "x is 3": boardsWithX(now, 3).length === 5,
        "both committed writes stay": ["x = 1", kept].every((command) => committers(now, command).length === 5),
        "the run is valid": now.film.summary.contradiction === null && now.film.summary.failure === null,
      }),
    },
    {
      title: "Why a committed entry stays",
      text: "Could a later leader throw x = 3 away too? No: every majority includes a board that has it, and no board votes for a log that is older than its own. The term of the last entry decides which is older, and then the length.",
      claims: (now) => ({ "a majority has x = 3": holders(now, kept).length >= 3 }),
      show: ["cluster", "terms", "log", "values", "client", "lastTerm"],
    },
    {
      title: "The whole split",
      text: "A minority can store entries, but cannot commit them, because only one side can have a majority. When the split ends, the new leader's entries overwrite them.",
    },
  ],
};
