/** A holder sleeps until its lock has passed on, and then writes: without fencing tokens, and with them. */

import { shortToken } from "../../../experiment/services/coordination/holders.ts";
import { type CoordinationEvent, stateAfter, timeLeftAt } from "../../../experiment/services/coordination/state.ts";
import { type Contender, locksOf, writesUntil } from "../../tab/services/coordination/lock-state.ts";
import { lockView } from "../../tab/services/coordination/view.ts";
import { type FilmSearch, required } from "../scene.ts";
import { eventsOf } from "../services.ts";
import type { Story, StoryRun } from "../story.ts";

const sleep: Omit<StoryRun, "experiment"> = {
  bench: "three-boards",
  seed: 1,
  acts: [
    { atUs: 2_500_000, name: "pause", target: "pi-1" },
    { atUs: 8_000_000, name: "resume", target: "pi-1" },
  ],
  untilUs: 9_000_000,
};

export const lock: Story = {
  service: lockView,
  runs: {
    plain: { ...sleep, experiment: "lock-without-tokens" },
    fenced: { ...sleep, experiment: "lock-with-tokens" },
  },
  steps: [
    {
      title: "A lock",
      at: (run) => run.when((now) => clientOf(now, "c2")?.isWatching === true),
      from: ({ nowUs }) => nowUs,
      text: "Two programs, the clients c1 and c2, want to change the same number on the boards. A lock lets only one of them work at a time: c1 holds it, and c2 waits.",
      claims: (now) => ({
        "c1 holds the lock": clientOf(now, "c1")?.role === "holds",
        "c2 waits": clientOf(now, "c2")?.role === "waits",
      }),
      show: ["cluster"],
    },
    {
      title: "The holder works",
      at: (run) => run.at(run.when((now) => numberOf(now) === 2)).nextAnswer({ op: "read" }).toUs,
      text: "The holder reads the number, works for a second, and writes the next one. c1 has written 1 and 2, and now works on 3.",
      claims: (now) => ({
        "c1 has written 1 and 2":
          writesOf(now)
            .map(({ client, value }) => `${client} ${value}`)
            .join() === "c1 1,c1 2",
        "c1 has read again": now.lastAnswer({ op: "read" }).client === "c1",
      }),
    },
    {
      title: "Sessions",
      text: "A holder that dies must not keep the lock. So each client keeps a session alive with heartbeats, and the boards end it after 3 s of silence. A lock that expires like this is called a lease.",
      claims: (now) => ({ "a session lasts 3 s": sessionOf(now, "c1").timeoutUs === 3_000_000 }),
      show: ["cluster", "detail"],
    },
    {
      title: "The holder sleeps",
      act: { prompt: "c1 runs on pi-1. Pause that board in the middle of c1's work.", button: "Pause pi-1" },
      at: (run) => run.nowUs + timeLeftAt(sessionOf(run, "c1"), run.nowUs) - 1_000_000,
      text: "c1 sleeps, as a program does on a suspended or overloaded machine. It sends no heartbeats, so its session runs down.",
      claims: (now) => ({
        "c1 sleeps": clientOf(now, "c1")?.claim?.belief === "sleeps",
        "c1 runs on pi-1": sessionOf(now, "c1").board === "pi-1",
        "its session has not ended": sessionOf(now, "c1").end === null,
      }),
    },
    {
      title: "Three seconds of silence",
      predict: {
        question: "c1 is not dead, only asleep. What happens to its lock?",
        choices: [
          { text: "c1 keeps it", happens: (now) => clientOf(now, "c1")?.role === "holds" },
          { text: "c2 gets it", happens: (now) => clientOf(now, "c2")?.role === "holds" },
        ],
      },
      at: secondHolderUs,
      text: "The boards cannot tell a sleeping client from a dead one. They end c1's session, and give the lock to c2. The paused pi-1 misses that.",
      claims: (now) => ({ "c1's session has expired": sessionOf(now, "c1").end?.type === "expired" }),
    },
    {
      title: "Two beliefs",
      at: (run) => copiedUs(run.at(run.when((now) => numberOf(now) === 4))),
      text: "c2 raises the number to 4. But c1 has noticed nothing: it still believes that it holds the lock, and its next step is to write 3.",
      claims: (now) => ({
        "c2 wrote the 4": writesOf(now).at(-1)?.client === "c2",
        "both believe that they hold the lock":
          clientOf(now, "c1")?.claim?.belief === "sleeps" && clientOf(now, "c2")?.claim?.belief === "holds",
        "c1 writes 3 next": writesOf(now.at(lateWriteUs(now))).at(-1)?.value === 3,
      }),
    },
    {
      title: "c1 wakes up",
      predict: {
        question: "The number is 4, and c1 wakes up. What is the number a moment later?",
        choices: [3, 4, 5].map((value) => ({ text: `${value}`, happens: (now) => numberOf(now) === value })),
      },
      at: lateWriteUs,
      text: "c1 writes its 3, and the leader pi-3 accepts it. The number goes back from 4 to 3: c2's work is overwritten, although c2 holds the lock.",
      claims: (now) => ({
        "pi-3 leads": now.leader === "pi-3",
        "the write overwrites 4": writesOf(now).at(-1)?.overwrites === 4,
        "c2 holds the lock": clientOf(now, "c2")?.role === "holds",
      }),
    },
    {
      title: "Could c1 check first?",
      text: "Could c1 check its lock just before each write? That is not enough: it can fall asleep between the check and the write.",
    },
    {
      title: "Fencing tokens",
      run: "fenced",
      from: (now) => now.lastAnswer({ op: "cas" }).fromUs,
      at: (run) => copiedUs(run.at(run.when((now) => numberOf(now) === 4))),
      text: (now) =>
        `The same again, but each write carries a fencing token: a number that grows with each new holder of the lock. c1 has the token ${tokenOf(now, "c1")}; c2 asked later, and has the greater token ${tokenOf(now, "c2")}.`,
      claims: (now) => ({ "c2's token is greater": tokenOf(now, "c2") > tokenOf(now, "c1") }),
    },
    {
      title: "c1 wakes up again",
      predict: {
        question: "c1 wakes up, and writes 3 with its old token. What is the number then?",
        choices: [3, 4].map((value) => ({ text: `${value}`, happens: (now) => numberOf(now) === value })),
      },
      at: lateWriteUs,
      text: (now) =>
        `The boards see that the token ${tokenOf(now.at(now.lastAnswer({ op: "cas" }).fromUs - 1), "c1")} belongs to a lock that has ended, and refuse the write. The number stays 4.`,
      claims: (now) => ({ "the write is refused": writesOf(now).at(-1)?.outcome === "refused" }),
    },
    {
      title: "A lock is not enough",
      text: "A lock cannot stop a late write: only the place that stores the data can, by checking tokens. In lab 9 you write such a store.",
    },
  ],
};

function allEvents(scene: FilmSearch): readonly CoordinationEvent[] {
  return eventsOf<CoordinationEvent>(scene, "coordination");
}

function clientOf(scene: FilmSearch, name: string): Contender | undefined {
  const state = stateAfter(allEvents(scene).filter(({ atUs }) => atUs <= scene.nowUs));
  return locksOf(state)[0]?.find(({ client }) => client === name);
}

function sessionOf(scene: FilmSearch, client: string) {
  return required(clientOf(scene, client)?.session, `session of ${client}`);
}

function tokenOf(scene: FilmSearch, client: string): number {
  return shortToken(required(clientOf(scene, client)?.claim, `token of ${client}`).token);
}

function writesOf(scene: FilmSearch) {
  return writesUntil(scene.film, allEvents(scene), scene.nowUs);
}

function numberOf(scene: FilmSearch): number | undefined {
  return writesOf(scene).findLast(({ outcome }) => outcome === "accepted")?.value;
}

function secondHolderUs(run: FilmSearch): number {
  return run.when((now) => clientOf(now, "c2")?.claim?.belief === "holds");
}

/** When the first write after the sleep is answered and applied. */
function lateWriteUs(run: FilmSearch): number {
  return copiedUs(run.at(run.at(run.nextAct("resume").atUs).nextAnswer({ op: "cas" }).toUs));
}

/** When both boards that stay awake have applied the last write. */
function copiedUs(run: FilmSearch): number {
  const entry = required(run.lastAnswer({ op: "cas" }).entry, "entry of the last write");
  return run.when((now) => ["pi-2", "pi-3"].every((board) => now.log(board).committed >= entry));
}
