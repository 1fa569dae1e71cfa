/** The story of an election: heartbeats, timers, a cut, terms, votes, and the return of the old leader. */

import { type FilmSearch, required } from "./scene.ts";
import type { Story } from "./story.ts";

const cutUs = 2_000_000;
const healUs = 3_000_000;
const old = "pi-3";
const threeHeartbeatsUs = 160_000;

const others = (run: FilmSearch): readonly string[] => run.boards.filter((name) => name !== old);
/** Three heartbeats later, just before the next ones arrive. */
const amidHeartbeats = (run: FilmSearch): number =>
  run.at(run.nowUs + threeHeartbeatsUs - 40_000).nextMessage({ kind: "heartbeat", from: old }).sentUs - 4_500;
const hasCandidate = (run: FilmSearch): boolean => others(run).some((name) => run.board(name).state === "candidate");
const timeoutUs = (run: FilmSearch): number => run.at(cutUs).when(hasCandidate);
const electedUs = (run: FilmSearch): number =>
  run.at(cutUs).when((now) => now.boardsThatAre("leader").some((name) => name !== old));
/** The board whose timer runs out first. */
const first = (run: FilmSearch): string =>
  required(
    run
      .at(timeoutUs(run))
      .boardsThatAre("candidate")
      .find((name) => name !== old),
    "candidate",
  );
/** The boards whose yes has reached it. */
const supporters = (run: FilmSearch): readonly string[] =>
  run
    .messages({ kind: "vote", to: first(run), isGranted: true, fate: "arrived" }, cutUs)
    .flatMap(({ from, endUs }) => (endUs <= run.nowUs ? [from] : []));
const follow = (run: FilmSearch, leader: string, boards: readonly string[]): boolean =>
  boards.every((name) => name === leader || run.board(name).follows === leader);

export const election: Story = {
  runs: {
    only: {
      bench: "five-boards",
      experiment: "quiet",
      paper: true,
      seed: 14,
      untilUs: 7_000_000,
      acts: [
        { atUs: cutUs, name: "cut", target: old },
        { atUs: healUs, name: "heal", target: old },
      ],
    },
  },
  steps: [
    {
      title: "One leads, four follow",
      at: () => cutUs - 400_000,
      text: `Five boards keep copies of the same values. One of them, ${old}, is the leader, and the other four follow it.`,
      claims: (run) => ({ "all follow it": run.leader === old && follow(run, old, run.boards) }),
      show: ["cluster"],
    },
    {
      title: "Heartbeats",
      at: amidHeartbeats,
      text: ({ film }) =>
        `Every ${film.bench.timing.heartbeatMs} ms the leader sends the others a small message through the switch, a heartbeat: “I am still here.”`,
      claims: (run) => ({
        "heartbeats arrive": others(run).every(
          (to) => run.messages({ kind: "heartbeat", from: old, to }, run.nowUs - threeHeartbeatsUs).length >= 3,
        ),
      }),
      messages: ["heartbeat"],
      hidesReplies: true,
    },
    {
      title: "Timers",
      at: amidHeartbeats,
      text: "Each follower has a timer: the ring. It runs down all the time, and every heartbeat restarts it, with a random length.",
      show: ["cluster", "timers"],
      messages: ["heartbeat"],
      hidesReplies: true,
    },
    {
      title: "The cable is cut",
      act: {
        prompt: `What if the heartbeats stop? Cut the leader's cable: click the marked one.`,
        button: "Cut the cable",
      },
      at: () => cutUs + 200_000,
      text: `${old} still sends heartbeats, but they end at the cut. Nothing restarts the timers, so they run down.`,
      claims: (run) => ({
        "it sends": run.messages({ kind: "heartbeat", from: old, fate: "lost" }, cutUs).length > 0,
        "none arrives": run.messages({ from: old, fate: "arrived" }, cutUs).length === 0,
      }),
      messages: ["heartbeat"],
      hidesReplies: true,
    },
    {
      title: "Who acts first?",
      predict: {
        question: "Four boards have lost their leader. Look at their timers: which one will try to take over?",
        choices: ["pi-1", "pi-2", "pi-4", "pi-5"].map((text) => ({ text, happens: (run) => first(run) === text })),
      },
      at: (run) => timeoutUs(run) - 1,
      text: (run) =>
        `The timer of ${first(run)} ends first: an election timeout. The lengths are random so that two boards rarely act at the same moment.`,
      claims: (run) => ({ "it will win": run.at(electedUs(run)).leader === first(run) }),
      messages: ["heartbeat"],
      hidesReplies: true,
      focus: (run) => [first(run)],
    },
    {
      title: "A new term",
      at: (run) => run.nextMessage({ kind: "vote", fate: "arrived" }).endUs - 40,
      from: timeoutUs,
      text: (run) =>
        `Each election has a number, its term, shown in the circles. ${first(run)} starts term 2 as a candidate: it votes for itself, and asks the others for their votes.`,
      claims: (run) => ({ "the old term is 1": run.board(old).term === 1 }),
      show: ["cluster", "votes", "timers", "terms"],
      messages: ["vote"],
    },
    {
      title: "Counting votes",
      predict: {
        question: (run) => `How many votes does ${first(run)} need to win, its own included?`,
        choices: [2, 3, 4, 5].map((votes) => ({
          text: `${votes} of 5`,
          happens: (run) => supporters(run).length + 1 === votes,
        })),
      },
      at: electedUs,
      text: (run) =>
        `The votes of ${supporters(run).toSorted().join(" and ")} reach ${run.leader} first. With its own, it has 3 of 5 votes, a majority: it leads, without waiting for the rest.`,
      claims: (run) => ({ "it has three votes": supporters(run).length === 2 }),
      messages: ["vote"],
    },
    {
      title: "Why only one can win",
      at: ({ nowUs }) => nowUs + 1_500,
      text: "Each board gives only one vote in a term. Two winners would need 3 + 3 votes from 5 boards, so a term never has two leaders.",
      claims: (run) => {
        const voters = run.messages({ kind: "vote", term: 2, isGranted: true }).map(({ from }) => from);
        return { "none votes twice": new Set(voters).size === voters.length };
      },
      messages: ["vote"],
    },
    {
      title: "And the old leader?",
      predict: {
        question: `${old} has missed all this, and no board answers its heartbeats. What will it do next?`,
        choices: [
          {
            text: "It goes on leading",
            happens: (run) => run.board(old).state === "leader" && run.board(old).term === 1,
          },
          { text: "It elects itself again", happens: (run) => run.board(old).term > 1 },
          { text: "It gives up", happens: (run) => run.board(old).state !== "leader" },
        ],
      },
      from: () => healUs - 300_000,
      at: () => healUs - 100_000,
      text: `${old} knows of no newer term, so it still believes that it leads. That does no harm: alone it is 1 of 5, and can decide nothing without a majority.`,
      claims: (run) => ({ "two boards lead": run.boardsThatAre("leader").length === 2 }),
      messages: ["heartbeat"],
      hidesReplies: true,
      focus: [old],
    },
    {
      title: "The old leader returns",
      predict: {
        question: `Who will lead once the cable of ${old} is plugged in again?`,
        choices: [
          { text: `${old} again`, happens: (run) => run.leader === old },
          {
            text: (run) => `Still ${first(run)}`,
            happens: (run) => run.leader === first(run) && run.board(run.leader).term === 2,
          },
          { text: "They vote again", happens: (run) => run.leader !== old && run.board(run.leader).term > 2 },
        ],
      },
      act: { prompt: `Find out: plug the cable of ${old} in.`, button: "Plug it in" },
      at: (run) => run.when((now) => now.board(old).term === 2) + 500_000,
      text: (run) =>
        `${old} needs a moment to reconnect. Then it learns of term 2, which is newer than its term 1. The higher term always wins, so it follows ${run.leader}.`,
      claims: (run) => ({ "it follows": follow(run, run.leader, [old]) && run.board(old).term === 2 }),
      messages: ["heartbeat"],
      hidesReplies: true,
      focus: (run) => [old, run.leader],
    },
    {
      title: "The whole election",
      text: (run) =>
        `That is an election: silence, a timer, a new term, a majority of votes. ${Math.round((electedUs(run) - cutUs) / 1_000)} ms after the cut there was a new leader. In this timeline, each board is a row. Red marks the cut. Stripes show how long the old leader thinks it leads.`,
      show: ["rows", "terms"],
      spanUs: ({ nowUs }) => nowUs - cutUs + 400_000,
    },
  ],
};
