/** The cache's leader is cut off: once if it answers first, and once if it copies first. */

import type { CacheEvent } from "../../../../sim/services/cache/events.ts";
import { count } from "../../../base/words.ts";
import { formatWait } from "../../tab/services/answers.ts";
import { cacheAt } from "../../tab/services/cache/state.ts";
import { cacheView } from "../../tab/services/cache/view.ts";
import type { FilmSearch } from "../scene.ts";
import { answersOf, eventsOf, hasFailed, isWaiting, lastOf, lostOf, nextOf } from "../services.ts";
import type { Prediction, Step, Story, StoryRun } from "../story.ts";

/** With this seed, the cache's leader is also Raft's, so it sends the copies itself. */
const cut: Omit<StoryRun, "experiment"> = {
  bench: "three-boards",
  seed: 19,
  acts: [
    { atUs: 3_000_000, name: "cut", target: "pi-1" },
    { atUs: 6_500_000, name: "heal", target: "pi-1" },
  ],
  untilUs: 9_000_000,
};

const c1 = { client: "c1" };

/** One increment of c1 close up, until it is answered. */
const closeUp = {
  at: (run) => nextOf(run.at(nextOf(run.at(0), "add", c1).toUs), "add", c1).toUs,
  from: (now) => lastOf(now, "add", c1).fromUs - 1,
} satisfies Partial<Step>;

export const cache: Story = {
  service: cacheView,
  runs: {
    fast: { ...cut, experiment: "quiet-cache-best-effort" },
    safe: { ...cut, experiment: "quiet-cache-majority" },
  },
  steps: [
    {
      title: "A cache",
      at: (run) => run.when((now) => answersOf(now, "add").length === 3) + 5_000,
      text: "A cache answers from the memory of one board, its leader. Here three clients count visits: each request, an increment, adds 1 and is answered with the new count. The leader lists its answers.",
      claims: (now) => ({ "pi-1 leads the cache and Raft": cacheOf(now).leader === "pi-1" && now.leader === "pi-1" }),
      show: ["cluster"],
    },
    {
      title: "Answer first",
      ...closeUp,
      text: (now) =>
        `One increment, slowly. pi-1 sends copies to the other boards, but answers before they confirm them. So c1 waits only ${formatWait(lastOf(now, "add", c1))}.`,
      claims: (now) => ({ "the answer comes first": !isCopiedFirst(now) }),
    },
    {
      title: "The cut",
      act: { prompt: "Cut the leader's cable.", button: "Cut pi-1's cable" },
      at: (run) => run.nextAct("cut").atUs + 1_000,
      text: "pi-1 cannot reach the other boards now. But the client c1 runs on pi-1 itself, and needs no cable to ask it.",
      claims: (now) => ({ "pi-1 is cut off": now.board("pi-1").isCutOff }),
    },
    {
      title: "The next increment",
      predict: nextIncrement("c1 sends its next increment. What does pi-1 do?"),
      at: (run) => nextOf(run, "add", c1).toUs,
      text: (now) =>
        `pi-1 answers ${lastOf(now, "add").result} at once, as always. But it cannot copy this increment, which now exists only in its own memory.`,
      claims: (now) => ({ "only pi-1 has it": cacheOf(now).increments.at(-1)?.fate === "alone" }),
    },
    {
      title: "A new leader",
      predict: {
        question:
          "The other boards get no heartbeats from pi-1, and choose a new leader. From which count does it continue?",
        choices: [
          { text: "From pi-1's last answer", happens: (now) => !isRepeated(now) },
          { text: "From the last copy that it got", happens: isRepeated },
        ],
      },
      at: (run) => run.when((now) => answersOf(now, "add").some(({ board }) => board !== "pi-1")),
      text(now) {
        const { board, result } = lastOf(now, "add");
        return `${board} had only the copies, up to ${result - 1}, so it answers ${result} a second time. The ${count(lostOf(now), "increment")} that pi-1 answered alone are lost.`;
      },
      claims: (now) => ({ "several increments are lost": lostOf(now) > 1 }),
    },
    {
      title: "pi-1 returns",
      act: { prompt: "pi-1 goes on answering c1. Heal its cable.", button: "Heal pi-1's cable" },
      at: returnUs,
      text: (now) =>
        `pi-1 learns of the new leader, and throws its own count away. In all, ${count(lostOf(now), "increment")} are gone, although c1 got an answer to each.`,
      claims: (now) => ({
        "several are lost, all of c1": lostOf(now) > 1 && lostIncrements(now).every(({ client }) => client === "c1"),
      }),
    },
    {
      title: "Copy first",
      run: "safe",
      ...closeUp,
      text: (now) =>
        `The same increment, but now pi-1 copies first, and answers only when a majority of the boards has it. So c1 waits longer: ${formatWait(lastOf(now, "add", c1))}.`,
      claims: (now) => ({ "the copy comes first": isCopiedFirst(now) }),
    },
    {
      title: "The same cut",
      predict: nextIncrement("pi-1 is cut off again, and c1 sends its next increment. What does pi-1 do now?"),
      from: (now) => now.at(0).nextAct("cut").atUs,
      at: (run) => run.when((now) => answersOf(now, "add").filter(({ board }) => board !== "pi-1").length === 2),
      text: (now) =>
        `pi-1 counts to ${lastOf(now, "add", { board: "pi-1" }).result + 1}, but cannot copy that, so it does not answer, and c1 waits. ${cacheOf(now).leader} takes over, and serves the other clients.`,
    },
    {
      title: "The wait ends",
      act: { prompt: "c1 still waits. Heal the cable.", button: "Heal pi-1's cable" },
      at: (run) => run.when((now) => !isWaiting(now, "c1")),
      text: (now) =>
        `c1 repeats its increment with ${cacheOf(now).leader}, and has its answer after ${formatWait(lastOf(now, "add", c1))}. No count was answered twice, and nothing is lost. pi-1 catches up next.`,
      claims: (now) => ({
        "the new leader answers c1": lastOf(now, "add", c1).board === cacheOf(now).leader,
        "each count was answered once": answersOf(now, "add").every(({ result }, place) => result === place + 1),
      }),
    },
    {
      title: "The choice",
      at: (run) => copiedUs(run) + 5_000,
      from: ({ nowUs }) => nowUs,
      text: "Answering first is asynchronous replication (the mode best-effort): it is quick, but a cut loses answered writes. Copying first is synchronous replication (majority): it loses none, but clients wait. In lab 11 you mix the two.",
    },
  ],
};

function nextIncrement(question: string): Prediction {
  const isAnswered = (now: FilmSearch): boolean => lastOf(now, "add", c1).fromUs > now.at(0).nextAct("cut").atUs;
  return {
    question,
    choices: [
      { text: "It answers", happens: isAnswered },
      { text: "It lets c1 wait", happens: (now) => isWaiting(now, "c1") },
      { text: "It reports an error", happens: (now) => hasFailed(now, "c1") },
    ],
  };
}

function cacheOf(scene: FilmSearch) {
  return cacheAt(scene.film, eventsOf<CacheEvent>(scene, "cache"), scene.nowUs);
}

function lostIncrements(scene: FilmSearch) {
  return cacheOf(scene).increments.filter(({ fate }) => fate === "lost");
}

/** When pi-1 next commits an entry. */
function copiedUs(run: FilmSearch): number {
  const { committed } = run.log("pi-1");
  return run.when((now) => now.log("pi-1").committed > committed);
}

function isCopiedFirst(now: FilmSearch): boolean {
  const { fromUs, toUs } = lastOf(now, "add", c1);
  return copiedUs(now.at(fromUs)) <= toUs;
}

/** Whether pi-1 has answered the latest count before. */
function isRepeated(now: FilmSearch): boolean {
  return lastOf(now, "add").result <= lastOf(now, "add", { board: "pi-1" }).result;
}

/** When c1 first gets an answer from another board. */
function returnUs(run: FilmSearch): number {
  return run.when((now) => lastOf(now, "add", c1).board !== "pi-1");
}
