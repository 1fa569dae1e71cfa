/** Checks for a leader's lease: how long it may answer reads on its own, given that clocks drift. */

import { grouped } from "../../../base/words.ts";
import { type Pictured, pictured } from "../../../experiment/report/figure.ts";
import { type Check, plainStory } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import { Caller, orStop, Stop } from "../../scenes/caller.ts";
import { caseCheck, type Finding } from "../../scenes/cases.ts";
import { numberReader } from "../../scenes/results.ts";
import { recordingOf } from "../../scenes/tracing.ts";
import type { Learner } from "../../script/learner.ts";
import { lined, type Recording } from "../../trace/recording.ts";

/** A worst case: the leader's clock runs as slow as `drift` allows, and the other clocks run as fast as it allows. */
type LeaseCase = {
  readonly timeoutMs: number;
  /** The fraction by which a clock may run fast or slow. */
  readonly drift: number;
  /** The time until the leader has the others' answers. */
  readonly answerMs: number;
  /** The leader's clock when it asks. Default: 1,000. */
  readonly startedAt?: number;
};

const cases: readonly LeaseCase[] = [
  { timeoutMs: 300, drift: 0, answerMs: 0 },
  { timeoutMs: 300, drift: 0, answerMs: 100 },
  { timeoutMs: 300, drift: 0.05, answerMs: 0 },
  { timeoutMs: 300, drift: 0.05, answerMs: 100 },
  { timeoutMs: 150, drift: 0.05, answerMs: 130, startedAt: 0 },
  { timeoutMs: 600_000, drift: 0.001, answerMs: 20_000 },
  { timeoutMs: 1_000, drift: 0.025, answerMs: 10, startedAt: 5_000_000_000 },
];

/** A lease may be a little shorter than necessary. */
const leastPart = 0.99;

const others = ["n2", "n3"];
const questions = others.map((to) => ({ from: "n1", to, label: "do I lead?" }));
const answers = others.map((from) => ({ from, to: "n1", label: "yes" }));
const readTime = numberReader("a time on the leader's clock, in ms");

/** The check that a lease ends before another board can lead or, with `isLongest`, that it does not end too early. */
export function leaseCheck(isLongest: boolean): Check {
  const check = caseCheck({
    list: () => cases,
    run: (learner, each) => runCase(learner, each, isLongest),
    draw: ({ between }) => ({
      timeoutMs: between(150, 2_000),
      drift: between(0, 51) / 1_000,
      answerMs: between(0, 150),
    }),
  });
  return { ...check, usualCase: { timeoutMs: 300, drift: 0.05, answerMs: 100 } satisfies LeaseCase };
}

function runCase(learner: Learner, given: LeaseCase, isLongest: boolean): Finding | null {
  beat();
  learner.journal.clear();
  const { timeoutMs, drift, answerMs, startedAt = 1_000 } = given;
  const percent = `${Math.round(drift * 1_000) / 10} %`;
  const clocks =
    drift === 0 ? "All clocks are right." : `n1's clock is ${percent} slow, the others' are ${percent} fast.`;
  const asks = `At ${grouped(startedAt)} on its clock, n1 asks whether it still leads. n2 and n3 agree, and for ${timeoutMs} ms of their clocks they vote for no other node.`;
  const answered = `n1 has their answers after ${answerMs} ms.`;
  const recording = recordingOf(learner, ["n1", ...others]);
  recording?.set("n1", { look: "strong", ...lined('leads, has "old"') });
  recording?.tell(clocks);
  for (const id of others) recording?.set(id, lined("votes for no other"));
  recording?.tell(asks, questions);

  const leaseUntil = new Caller(learner, "n1").exported("leaseUntil", readTime);
  const until = orStop(() => leaseUntil(startedAt, startedAt + answerMs * (1 - drift), timeoutMs, drift));
  if (until instanceof Stop) {
    const story = [...plainStory([clocks, asks, answered])];
    recording?.tell(answered, answers);
    return { recording, problem: until.end({ story, recording }), ...rowsOf(["n1", "asks"], ["n1", "stops"]), story };
  }
  const endMs = (until - startedAt) / (1 - drift);
  const nextLeaderMs = timeoutMs / (1 + drift);
  const isWrong = isLongest ? endMs < nextLeaderMs * leastPart : endMs > nextLeaderMs + 0.001;

  const next = `${Number(nextLeaderMs.toFixed(1))} ms`;
  const end = endMs === Number.POSITIVE_INFINITY ? "never ends" : `ends after ${Number(endMs.toFixed(1))} ms`;
  const lease = `${answered} Its lease ${end}.`;
  const outcome =
    isLongest || !isWrong
      ? `Until ${next} have passed, no other node can lead.`
      : `After ${next}, n2 is elected, and a client writes "new". Then a client reads at n1.`;
  recording?.set("n1", lined('leads, has "old"', "has a lease that", end));
  recording?.tell(lease, answers);
  if (isLongest || !isWrong) recording?.tell(outcome);
  else if (recording !== undefined) recordStaleRead(recording, outcome);
  if (!isWrong) return null;
  return {
    recording,
    problem: isLongest
      ? "The lease ends too early: n1 asks the others before it answers a read, although no other node can lead yet."
      : 'n1 still has its lease, and answers "old", although "new" has been written.',
    ...(isLongest
      ? rowsOf(["n1", "asks"], ["n1", "lease ends"], ["n2", "can lead"])
      : rowsOf(["n1", "asks"], ["n2", 'leads, writes "new"'], ["n1", 'answers "old"'])),
    story: plainStory([clocks, asks, lease, outcome]),
  };
}

function recordStaleRead(recording: Recording, outcome: string): void {
  recording.sides = [["n1"], others];
  recording.set("n2", { look: "strong", ...lined('leads, has "new"') });
  recording.set("n3", lined('follows, has "new"'));
  recording.set("client");
  recording.tell(outcome, [{ from: "client", to: "n2", label: 'write "new"' }]);
  recording.pass({ from: "client", to: "n1", label: "read" });
  recording.set("client", lined('has read "old"'));
  recording.pass({ from: "n1", to: "client", label: "old" });
}

function rowsOf(...steps: readonly (readonly [node: string, text: string])[]): Pictured {
  const events = steps.map(([node, text]) => ({ node, mark: "●", text }) as const);
  return pictured({ kind: "events", nodes: ["n1", "n2"], events });
}
