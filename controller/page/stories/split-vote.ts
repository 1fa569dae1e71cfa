/** The story “A split vote”: two candidates share the votes, and new random timeouts end the tie. */

import type { Act } from "../../experiment/acts.ts";
import { timerAt } from "../tab/bench/timer.ts";
import { are } from "./log-facts.ts";
import { type FilmSearch, required } from "./scene.ts";
import type { Story, StoryRun } from "./story.ts";

const offUs = 2_000_000;
const tieUs = offUs + 290_000;
/** Just less than the shortest election timeout, so that no other timer ends before. */
const sameTimeoutUs = 299_000;
const rivals = ["pi-1", "pi-5"] as const;
const four = ["pi-1", "pi-2", "pi-4", "pi-5"];
/** The time in which all votes are requested and answered. */
const votesUs = 2_600;

/** A run in which the rivals' timers end together, this many times. */
function tied(times: number): StoryRun {
  const ties = Array.from({ length: times }, (_, time) => tieUs + time * sameTimeoutUs);
  const acts: readonly Act[] = [
    { atUs: 100_000, name: "timeOut", target: "pi-3" },
    { atUs: offUs, name: "off", target: "pi-3" },
    ...ties.flatMap((atUs) => rivals.map((target) => ({ atUs, name: "timeOut", target }) as const)),
  ];
  return { bench: "five-boards", experiment: "quiet", paper: true, seed: 308, untilUs: 4_000_000, acts };
}

const votersOf = (run: FilmSearch, to: string, term: number): readonly string[] =>
  run.messages({ kind: "vote", to, term, isGranted: true, fate: "arrived" }).map(({ from }) => from);
const isTie = (run: FilmSearch, term: number): boolean =>
  rivals.every((name) => votersOf(run, name, term).length === 1);
const hasLeader = (run: FilmSearch): boolean => run.boardsThatAre("leader").length > 0;
const inTerm3 = (run: FilmSearch): readonly string[] => four.filter((name) => run.board(name).term === 3);
const retryUs = (run: FilmSearch): number => run.at(tieUs).when((now) => inTerm3(now).length > 0);
const first = (run: FilmSearch): string => required(inTerm3(run.at(retryUs(run)))[0], "candidate in term 3");

export const splitVote: Story = {
  runs: { drawn: tied(1), same: tied(4) },
  steps: [
    {
      title: "The leader fails",
      run: "drawn",
      from: () => offUs - 100_000,
      act: {
        prompt: "An election can fail. To see one, switch the leader off: click on pi-3.",
        button: "Switch it off",
      },
      at: () => tieUs - 1,
      text: "Four boards are left, and their timers run down. A new leader needs 3 votes: a majority of all five boards.",
      claims: (run) => ({ "pi-3 has led": run.at(offUs - 1).leader === "pi-3", "no board leads": !hasLeader(run) }),
      show: ["cluster", "rows", "votes", "terms", "timers"],
      messages: ["heartbeat"],
      hidesReplies: true,
    },
    {
      title: "Two at once",
      at: () => tieUs + 1,
      text: "Sometimes two timers end at the same moment; here we make that happen. pi-1 and pi-5 both start term 2, and each votes for itself.",
      claims: (run) => ({ "both are candidates": are(run.boardsThatAre("candidate"), ...rivals) }),
      focus: rivals,
    },
    {
      title: "Who wins?",
      predict: {
        question: "pi-2 and pi-4 each vote for the candidate whose request arrives first. Must one of the two win?",
        choices: [
          { text: "Yes, one is always faster", happens: hasLeader },
          { text: "No, both can lose", happens: (run) => !hasLeader(run) },
        ],
      },
      at: () => tieUs + votesUs,
      text: (run) =>
        `${rivals.map((name) => `${votersOf(run, name, 2)} votes for ${name}`).join(", and ")}. Each board has only one vote in a term, so both candidates have 2 of 5 votes, and neither can get 3: a split vote.`,
      claims: (run) => ({ "it is a tie": isTie(run, 2) }),
      messages: ["vote"],
    },
    {
      title: "A term without a leader",
      at: () => tieUs + sameTimeoutUs - 1,
      text: "Term 2 will never have a leader. No data is in danger, but no client is served. The boards can only wait for the next timeout, and try again in term 3.",
      claims: (run) => ({ "no board leads": !hasLeader(run) }),
    },
    {
      title: "The same timeouts again",
      run: "same",
      predict: {
        question:
          "Suppose that each board kept its timeout, so that pi-1 and pi-5 wait equally long again. What happens?",
        choices: [
          { text: "The second try succeeds", happens: hasLeader },
          { text: "The votes can split again and again", happens: (run) => !hasLeader(run) },
        ],
      },
      from: () => tieUs + sameTimeoutUs - 1,
      at: () => tieUs + 3 * sameTimeoutUs + 50_000,
      text: "They started together, so they time out together again. Terms 3, 4 and 5 end like term 2, and only luck could end this.",
      claims: (run) => ({
        "each term is a tie": [2, 3, 4, 5].every((term) => isTie(run, term)),
        "all four are in term 5": four.every((name) => run.board(name).term === 5),
      }),
      show: ["cluster", "rows", "votes", "terms"],
      spanUs: 1_400_000,
      messages: ["vote"],
    },
    {
      title: "New timeouts",
      run: "drawn",
      from: () => tieUs + sameTimeoutUs - 1,
      at: retryUs,
      text: (run) =>
        `So Raft draws a new timeout each time, here between ${run.film.bench.timing.electionMinMs} and ${run.film.bench.timing.electionMaxMs} ms. Back to the real run: ${first(run)} had drawn the shortest. It starts term 3 alone, and draws again.`,
      claims: (run) => {
        const before = run.nowUs - sameTimeoutUs;
        return {
          "its panel showed that timeout":
            timerAt(run.film, run.film.placeOf(first(run)), before)?.leftUs === sameTimeoutUs,
        };
      },
      show: ["cluster", "rows", "votes", "terms", "timers"],
      spanUs: 800_000,
      focus: (run) => [first(run)],
    },
    {
      title: "One candidate",
      at: ({ nowUs }) => nowUs + votesUs,
      text: (run) =>
        `The requests of ${run.leader} arrive before any other timer ends. It wins as soon as it has 3 of 5 votes.`,
      claims: (run) => ({ "three vote for it": votersOf(run, first(run), 3).length === 3 }),
      messages: ["vote"],
    },
    {
      title: "Why that works",
      at: ({ nowUs }) => nowUs + 100_000,
      text: "A vote takes a few milliseconds, and timeouts differ by up to hundreds. So a tie is rare, and with new timeouts a second one is just as rare.",
      spanUs: 1_200_000,
      messages: [],
    },
    {
      title: "Safety and liveness",
      text: "No term had two leaders. A guarantee that nothing bad ever happens is called safety. In the end, a leader was elected. A guarantee that something good eventually happens is called liveness. A split vote threatens only liveness.",
    },
  ],
};
