/** The story “A partial partition”: one board reaches two that cannot reach each other. */

import type { FilmSearch } from "./scene.ts";
import type { Story, StoryRun } from "./story.ts";

const cutUs = 1_000_000;
const endUs = 4_000_000;

function withoutTrunk(paper: boolean): StoryRun {
  const acts = [
    { atUs: 50_000, name: "timeOut", target: "pi-1" },
    { atUs: cutUs, name: "cut", target: "trunk" },
  ] as const;
  return { bench: "bridge", experiment: "quiet", paper, seed: 1, untilUs: endUs, acts };
}

const stillLeads = (run: FilmSearch): boolean => run.leader === "pi-1" && run.board("pi-1").term === 1;

export const partial: Story = {
  runs: { paper: withoutTrunk(true), extended: withoutTrunk(false) },
  steps: [
    {
      title: "Two cables",
      run: "paper",
      at: () => cutUs - 1,
      text: "Here pi-2 has a cable to each of two switches. Switches pass messages on, but boards do not. pi-1 leads, in the paper's Raft, without pre-vote.",
      claims: (run) => ({ "pi-1 leads": stillLeads(run) }),
      show: ["cluster", "rows", "terms"],
      focus: ["pi-2"],
    },
    {
      title: "The cut",
      act: { prompt: "Cut the cable between the two switches.", button: "Cut the cable" },
      at: () => cutUs + 90_000,
      text: "pi-2 reaches both others, but pi-1 and pi-3 cannot reach each other. This is a partial partition: there are no two sides, and each board has a majority within reach.",
      messages: ["heartbeat"],
      hidesReplies: true,
    },
    {
      title: "Does the leader stay?",
      predict: {
        question: "pi-1 and pi-2 are a majority, and their connection is fine. Does pi-1 stay the leader?",
        choices: [
          { text: "Yes", happens: stillLeads },
          { text: "No", happens: (run) => !stillLeads(run) },
        ],
      },
      at: (run) => run.when((now) => now.board("pi-1").state !== "leader"),
      text: "pi-3 gets no heartbeats, starts term 2, and wins the vote of pi-2. Then pi-2 answers pi-1 with the higher term, and pi-1 steps down.",
      claims: (run) => ({ "pi-3 leads term 2": run.leader === "pi-3" && run.board("pi-3").term === 2 }),
      focus: ["pi-3"],
    },
    {
      title: "The other way round",
      at: (run) => run.when((now) => now.board("pi-3").state !== "leader"),
      text: "Now pi-1 gets no heartbeats, and starts term 3. It cannot win, since its log is behind. But its term reaches pi-3 through the answers of pi-2, so pi-3 steps down too.",
      claims: (run) => ({
        "pi-1 is in term 3": run.board("pi-1").term === 3,
        "its log is behind": run.log("pi-1").last < run.log("pi-2").last,
      }),
      focus: ["pi-1"],
    },
    {
      title: "The last election",
      at: (run) => run.when((now) => now.board("pi-2").state === "leader") + 50_000,
      claims: (run) => ({ "it is the last election": run.at(endUs).board("pi-2").term === run.board("pi-2").term }),
      text: (run) =>
        `The elections end only when pi-2 happens to win, here in term ${run.board("pi-2").term}, since its heartbeats reach both. Safety holds: no client gets a wrong answer. But liveness suffers: clients wait during each election.`,
      spanUs: (run) => run.nowUs - cutUs + 300_000,
      focus: ["pi-2"],
    },
    {
      title: "With pre-vote",
      run: "extended",
      from: () => cutUs,
      at: () => cutUs + 1_000_000,
      text: "The same cut with pre-vote. pi-3 asks first, and pi-2 ignores it, since it has a leader. So pi-1 goes on leading term 1, and only pi-3 is left out.",
      claims: (run) => ({ "the leader stays": stillLeads(run.at(endUs)) }),
      messages: ["preVote"],
    },
  ],
};
