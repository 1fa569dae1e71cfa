/** The story “A board is replaced”: a snapshot takes the place of the log, and two entries change the members (§4, §5). */

import { boardLogAt } from "../tab/log-view/state.ts";
import { are, boardsWithX, committers, holders, indexOf } from "./log-facts.ts";
import type { FilmSearch } from "./scene.ts";
import type { Story } from "./story.ts";

/** As in `new-card.yaml`. */
const [failsUs, returnsUs] = [2_000_000, 3_000_000];
const [asLearner, asVoter] = ["2 voters, 1 learner", "3 voters"];

const hasSnapshot = ({ film, nowUs }: FilmSearch, board: string): boolean =>
  boardLogAt(film, board, nowUs).snapshot > 0;

export const replace: Story = {
  runs: {
    only: {
      bench: "three-boards",
      experiment: "new-card",
      seed: 1,
      untilUs: 5_000_000,
      acts: [
        { atUs: 50_000, name: "timeOut", target: "pi-1" },
        { atUs: 500_000, name: "write", target: "x=1" },
        { atUs: 1_200_000, name: "write", target: "x=2" },
        { atUs: 4_000_000, name: "off", target: "pi-2" },
        { atUs: 4_100_000, name: "write", target: "x=3" },
      ],
    },
  },
  steps: [
    {
      title: "A log only grows",
      at: () => 1_000_000,
      text: "Every write adds an entry to the log, and so does every new client. After a year, the log would fill the board's SD card, and a new board would need hours to apply it all.",
      claims: (now) => ({ "x is 1": boardsWithX(now, 1).length === 3, "pi-1 leads": now.leader === "pi-1" }),
      show: ["cluster", "log", "values", "client"],
    },
    {
      title: "A snapshot",
      act: {
        prompt: "These boards shorten their logs after every four entries. Add the fourth entry.",
        button: "Write x = 2",
      },
      at: (run) => run.when((now) => now.boards.every((board) => hasSnapshot(now, board))),
      text: "Each board saves the result of its entries, x = 2, as a snapshot. It stands for entries 1 to 4, so the board can delete them. This is called log compaction.",
      claims: (now) => ({
        "x is 2": boardsWithX(now, 2).length === 3,
        "it has four entries": now.log("pi-1").last === 4,
      }),
      messages: ["append"],
    },
    {
      title: "A card fails",
      at: () => failsUs + 200_000,
      text: "The SD card of pi-3 fails for good. The snapshot on it can no longer be read, nor can the record of its votes. The other two are a majority, and go on.",
      claims: (now) => ({ "pi-3 is off": are(now.boardsThatAre("down"), "pi-3") }),
      messages: [],
      focus: ["pi-3"],
    },
    {
      title: "An empty card",
      predict: {
        question: "pi-3 is about to start with an empty card. May it vote again at once?",
        choices: [
          { text: "Yes, it is the same board", happens: (now) => holders(now, asLearner).length === 0 },
          { text: "No, it is a new member", happens: (now) => holders(now, asLearner).length > 0 },
        ],
      },
      from: () => returnsUs - 1,
      at: (run) => run.when((now) => holders(now, asLearner).length > 0),
      text: "It could vote twice in one term, or elect a leader that lacks x = 2. So the leader removes the old pi-3, and adds the new one as a learner: it gets the log, but has no vote.",
      claims: (now) => ({ "its log is empty": now.log("pi-3").last === 0 }),
      messages: [],
    },
    {
      title: "Catching up",
      predict: {
        question: "The leader has deleted its first entries. What can it send to pi-3?",
        choices: [
          { text: "Only the new entries", happens: (now) => !hasSnapshot(now, "pi-3") },
          { text: "Its snapshot", happens: (now) => hasSnapshot(now, "pi-3") },
        ],
      },
      at: (run) => run.when((now) => now.log("pi-3").last > 0),
      text: "It sends its snapshot. pi-3 now has x = 2, exactly as if it had applied all four entries itself.",
      claims: (now) => ({ "x is 2 at pi-3": boardsWithX(now, 2).includes("pi-3") }),
      messages: ["snapshot"],
      focus: ["pi-1", "pi-3"],
    },
    {
      title: "Three voters again",
      at: (run) => run.when((now) => committers(now, asVoter).length === 3),
      text: "pi-3 has caught up, so a second entry makes it a voter. Such a membership change is an entry in the log, so all boards agree on it as on any value.",
      messages: ["append"],
    },
    {
      title: "One voter at a time",
      text: "Entries 5 and 6 each change only one voter. So any majority of the old list shares a board with any majority of the new one, and the two cannot elect different leaders in one term.",
      claims: (now) => ({ "these are the entries": indexOf(now, asLearner) === 5 && indexOf(now, asVoter) === 6 }),
    },
    {
      title: "The new board counts",
      act: { prompt: "Does the new pi-3 count? Switch pi-2 off, and we write x = 3.", button: "Switch it off" },
      at: (run) => run.when((now) => boardsWithX(now, 3).length === 2),
      text: "pi-1 and the new pi-3 hold 2 of 3 copies, so x = 3 is committed. In this way, all boards can be replaced one by one while the cluster serves its clients.",
      show: ["cluster", "log", "values", "client", "copies"],
      claims: (now) => ({ "these two have it": are(committers(now, "x = 3"), "pi-1", "pi-3") }),
      messages: ["append"],
      focus: ["pi-1", "pi-3"],
    },
  ],
};
