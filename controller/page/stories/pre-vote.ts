/** The story “Pre-vote”: the same cuts in the paper's Raft, and with the two extensions that real systems add. */

import type { FilmSearch } from "./scene.ts";
import type { Story, StoryRun } from "./story.ts";

const cutUs = 2_000_000;
const healUs = 4_000_000;
const endUs = 5_400_000;
const [leader, follower] = ["pi-1", "pi-3"];

function cutOff(target: string, paper: boolean): StoryRun {
  const acts = [
    { atUs: 50_000, name: "timeOut", target: leader },
    { atUs: cutUs, name: "cut", target },
    // The board that is cut off misses this entry, so it cannot win on its return.
    { atUs: cutUs + 1_000_000, name: "write", target: "x=1" },
    { atUs: healUs, name: "heal", target },
  ] as const;
  return { bench: "three-boards", experiment: "quiet", paper, seed: 1, untilUs: endUs, acts };
}

const stillLeads = (run: FilmSearch): boolean => run.board(leader).state === "leader" && run.board(leader).term === 1;
const deposedUs = (run: FilmSearch): number => run.at(healUs).when((now) => !stillLeads(now));
const electedUs = (run: FilmSearch): number =>
  run.at(deposedUs(run)).when((now) => now.boardsThatAre("leader").length > 0);
const leaderlessMs = (run: FilmSearch): number => Math.round((electedUs(run) - deposedUs(run)) / 1_000);
const wholeUs = endUs - cutUs + 400_000;

const onReturn = {
  question: `${follower} is about to return. ${leader} and pi-2 have worked well all the time. What happens to ${leader}?`,
  choices: [
    { text: "It goes on leading", happens: stillLeads },
    { text: "It has to step down", happens: (run: FilmSearch) => !stillLeads(run) },
  ],
} as const;

export const preVote: Story = {
  runs: {
    paper: cutOff(follower, true),
    extended: cutOff(follower, false),
    paperLeader: cutOff(leader, true),
    extendedLeader: cutOff(leader, false),
  },
  steps: [
    {
      title: "A follower is cut off",
      run: "paper",
      from: () => cutUs - 100_000,
      act: {
        prompt: `So far, you have seen Raft as its paper describes it. Cut the cable of a follower, ${follower}.`,
        button: "Cut the cable",
      },
      at: () => cutUs + 200_000,
      text: `${leader} and pi-2 are a majority, and go on working. But ${follower} gets no heartbeats, and cannot know whether the leader has failed or its own cable.`,
      claims: (run) => ({ "the leader stays": stillLeads(run) }),
      show: ["cluster", "rows", "votes", "terms", "timers"],
      spanUs: 500_000,
      messages: ["heartbeat"],
      hidesReplies: true,
    },
    {
      title: "Its term grows",
      at: () => healUs - 1,
      text: (run) =>
        `So ${follower} starts an election, gets no vote but its own, and starts the next one. Each has a new term: it is now in term ${run.board(follower).term}, and the others are still in term 1.`,
      claims: (run) => ({ "its term has grown": run.board(follower).term > 3, "the leader stays": stillLeads(run) }),
      spanUs: 2_400_000,
      focus: [follower],
    },
    {
      title: "It returns",
      predict: onReturn,
      act: { prompt: `Find out: plug the cable of ${follower} in.`, button: "Plug it in" },
      at: deposedUs,
      text: (run) =>
        `A message from ${follower} carries term ${run.board(leader).term}, and the higher term always wins. So ${leader} steps down, although nothing was wrong with it.`,
      spanUs: wholeUs,
      focus: [leader, follower],
    },
    {
      title: "A needless election",
      at: (run) => electedUs(run) + 100_000,
      text: (run) =>
        `${follower} could not even win, since its log was behind. After several failed elections, ${run.leader} leads term ${run.board(run.leader).term}. For ${leaderlessMs(run)} ms no board led, and no client was served. One loose cable can do this again and again.`,
      claims: (run) => ({ "the gap is long": leaderlessMs(run) >= 100 }),
      spanUs: wholeUs,
    },
    {
      title: "Ask first",
      run: "extended",
      from: () => cutUs,
      at: () => healUs - 1,
      text: `Real systems therefore add pre-vote. The same cut again: ${follower} first asks “Would you vote for me?”, and starts a term only if a majority says yes. No answer comes, so it stays in term 1.`,
      claims: (run) => ({
        "it asks": run.messages({ kind: "preVote", from: follower, fate: "lost" }, cutUs).length > 0,
        "its term is 1": run.board(follower).term === 1,
      }),
      spanUs: 2_400_000,
      messages: ["preVote"],
      focus: [follower],
    },
    {
      title: "It returns again",
      predict: onReturn,
      act: { prompt: `Find out: plug the cable of ${follower} in.`, button: "Plug it in" },
      at: () => endUs,
      text: `${follower} has no higher term, and boards that have a leader ignore its question. So it just follows ${leader} again.`,
      claims: (run) => ({ "it follows": run.board(follower).follows === leader }),
      spanUs: wholeUs,
    },
    {
      title: "Both runs",
      run: "paper",
      beside: "extended",
      show: ["rows", "terms"],
      at: () => endUs,
      text: "The same cut, above as in the paper, and below with pre-vote. Both are safe. With pre-vote, the clients notice nothing.",
      claims: (run) => ({ "only one has a new term": !stillLeads(run) && stillLeads(run.beside) }),
      spanUs: wholeUs,
    },
    {
      title: "A leader that resigns",
      run: "paperLeader",
      beside: "extendedLeader",
      at: () => healUs - 1,
      text: "A second extension is called check quorum. In the paper, above, a leader that is cut off goes on leading, and its clients wait in vain. Below, it resigns when no majority answers, so that they can try another board.",
      claims: (run) => ({ "only one goes on leading": stillLeads(run) && !stillLeads(run.beside) }),
      spanUs: 2_400_000,
      focus: [leader],
    },
    {
      title: "From here on",
      run: "extended",
      at: () => endUs,
      text: "Adrift's real boards use both extensions, and so do the stories of later chapters. In the playground, the option “paper's Raft” turns them off.",
      spanUs: wholeUs,
    },
  ],
};
