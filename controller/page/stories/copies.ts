/** The first story: from one board with one value to a leader and a majority, one thing at a time. */

import { matches, type OperationPattern } from "../film/operation-list.ts";
import { boardLogAt } from "../tab/log-view/state.ts";
import type { FilmSearch } from "./scene.ts";
import type { Story } from "./story.ts";

const second = 1_000_000;
/** The board that is switched off, and later cut off. */
const unlucky = "pi-2";

const xOn = ({ film, nowUs }: FilmSearch, board: string): string | undefined =>
  boardLogAt(film, board, nowUs).values.get("x");
const holders = (run: FilmSearch, value: string): readonly string[] =>
  run.boards.filter((name) => xOn(run, name) === value);
const isAnswered = ({ film, nowUs }: FilmSearch, pattern: OperationPattern): boolean =>
  [...film.operations].some((each) => matches(each, pattern) && each.outcome === "ok" && (each.toUs ?? 0) <= nowUs);

export const copies: Story = {
  runs: {
    one: {
      bench: "one-board",
      experiment: "quiet",
      paper: true,
      seed: 1,
      untilUs: 5 * second,
      acts: [
        { atUs: 2 * second, name: "write", target: "x=1" },
        { atUs: 3 * second, name: "off", target: "pi-1" },
        { atUs: 3.1 * second, name: "read", target: "x" },
      ],
    },
    three: {
      bench: "three-boards",
      experiment: "quiet",
      paper: true,
      seed: 1,
      untilUs: 12 * second,
      acts: [
        { atUs: 2 * second, name: "write", target: "x=1" },
        { atUs: 3 * second, name: "off", target: unlucky },
        { atUs: 3.1 * second, name: "read", target: "x" },
        { atUs: 4 * second, name: "start", target: unlucky },
        { atUs: 7 * second, name: "cut", target: unlucky },
        { atUs: 7.1 * second, name: "write", target: "x=2" },
        { atUs: 8 * second, name: "readAt", target: `${unlucky}.x` },
        { atUs: 9 * second, name: "heal", target: unlucky },
      ],
    },
  },
  steps: [
    {
      title: "One board",
      run: "one",
      at: () => 1.9 * second,
      text: "This is pi-1, a small computer: a board. (Algorithms and labs call it a node.) It stores values for you, its client. The switch only joins the cables.",
      show: ["cluster", "values", "client"],
      hidesRoles: true,
    },
    {
      title: "One value",
      act: { prompt: "Give it something to remember: click “Write x = 1” below.", button: "Write x = 1" },
      at: (run) => run.nextAnswer({ op: "write" }).toUs + 10_000,
      text: "pi-1 stores x = 1, and confirms it: “done”. From then on, every read of x returns 1.",
      claims: (run) => ({
        "it is stored": xOn(run, "pi-1") === "1",
        "it is answered": isAnswered(run, { op: "write", value: "1" }),
      }),
      hidesRoles: true,
    },
    {
      title: "The board fails",
      act: { prompt: "But computers fail. Switch pi-1 off: click on it.", button: "Switch it off" },
      at: () => 4 * second,
      text: "You ask for x, and no answer comes. With one board, one failure stops everything.",
      claims: (run) => ({ "a read waits": run.waiting.length === 1 }),
      hidesRoles: true,
    },
    {
      title: "Three copies",
      run: "three",
      act: { prompt: "Start again with three boards, and write the same value.", button: "Write x = 1" },
      at: (run) => run.when((now) => holders(now, "1").length === 3),
      text: "The boards pass the value on in “append” messages, until each has a copy. This is called replication.",
      hidesRoles: true,
    },
    {
      title: "One of three fails",
      predict: {
        question: `What will you get if you ask for x while ${unlucky} is off?`,
        choices: [
          { text: "No answer, as before", happens: (run) => !isAnswered(run, { op: "read" }) },
          { text: "x = 1", happens: (run) => isAnswered(run, { op: "read", result: "1" }) },
        ],
      },
      act: { prompt: `Find out: switch ${unlucky} off.`, button: "Switch it off" },
      at: () => 3.2 * second,
      text: "The other two boards still have the value, and you get your answer. That is why we keep copies.",
      hidesRoles: true,
    },
    {
      title: "A cable breaks",
      from: () => 6.9 * second,
      act: {
        prompt: `${unlucky} runs again. But cables fail too: click the marked one to cut it.`,
        button: "Cut the cable",
      },
      at: () => 7.05 * second,
      text: `${unlucky} still runs, and still has its copy. But no message gets in or out: a network partition.`,
      claims: (run) => ({ "it has its copy": xOn(run, unlucky) === "1", "it is cut off": run.board(unlucky).isCutOff }),
      hidesRoles: true,
    },
    {
      title: "The copies disagree",
      act: { prompt: "Now change the value.", button: "Write x = 2" },
      at: (run) => run.when((now) => holders(now, "2").length === 2),
      text: `The write reaches two boards, but ${unlucky} keeps x = 1. That is the price of copies: they can disagree, so they need rules.`,
      claims: (run) => ({ "one is behind": xOn(run, unlucky) === "1" }),
      hidesRoles: true,
    },
    {
      title: "Rule 1: one leader",
      text: ({ leader }) =>
        `Rule 1: one board leads, here ${leader}. Every write goes to the leader, which puts the writes in order and passes them on.`,
      claims: (run) => ({ "the leader answered": run.lastAnswer({ op: "write" }).board === run.leader }),
      focus: ({ leader }) => [leader],
    },
    {
      title: "Rule 2: a majority",
      text: "Rule 2: every decision needs more than half of the boards: a majority, or quorum. The leader counted 2 of 3 copies, so it confirmed your write.",
      show: ["cluster", "values", "client", "copies"],
      claims: (run) => ({ "it is answered": isAnswered(run, { op: "write", value: "2" }) }),
      focus: (run) => holders(run, "2"),
    },
    {
      title: "Ask the cut-off board",
      predict: {
        question: `You walk over to ${unlucky}, which is still cut off, and ask it for x. What will you get?`,
        choices: [
          {
            text: "x = 1",
            happens: (run) => run.lastAnswer({ op: "read" }).fromUs >= 8 * second && run.lastAnswer().result === "1",
          },
          { text: "x = 2", happens: (run) => isAnswered(run, { op: "read", result: "2" }) },
          { text: "No value at all", happens: (run) => run.waiting.length === 1 || run.lastAnswer().outcome !== "ok" },
        ],
      },
      at: () => 8.1 * second,
      text: `${unlucky} alone is 1 of 3, no majority, so it cannot know whether its copy is still right. It gives you no value rather than an old one.`,
      focus: [unlucky],
    },
    {
      title: "The copies agree again",
      act: { prompt: `Plug the cable of ${unlucky} in again.`, button: "Plug it in" },
      at: (run) => run.when((now) => holders(now, "2").length === 3) + 5_000,
      text: `The leader sends ${unlucky} the write that it missed. Then all three copies agree again.`,
      show: ["cluster", "values", "client"],
      hidesReplies: true,
    },
    {
      title: "This is Raft",
      text: "Copies, one leader, and a majority for every decision: this algorithm is called Raft. In the next story, the leader itself fails.",
    },
  ],
};
