/** Checks for the rule by which the cache's leader answers: what a cut loses, and how long clients wait. */

import { count, seconds } from "../../../base/words.ts";
import { type Pictured, pictured } from "../../../experiment/report/figure.ts";
import { type Check, plainStory } from "../../check.ts";
import { Caller } from "../../scenes/caller.ts";
import { caseCheck, type Finding } from "../../scenes/cases.ts";
import { readBoolean } from "../../scenes/results.ts";
import { playgroundOf } from "../../scenes/tracing.ts";
import type { Learner } from "../../script/learner.ts";
import { withRandomRuns } from "../../search/random-runs.ts";
import { branchOf, type Play } from "../../trace/play.ts";
import type { Recording } from "../../trace/recording.ts";
import { cachePlay, cacheRules } from "./cache-rules.ts";
import {
  roundUs,
  runReference,
  runShop,
  type Sent,
  type ShopCase,
  type ShopRun,
  type StoppedRun,
  visitsMax,
} from "./cache-shop.ts";
import { ordersIn, ordersLost, tooManyLost } from "./losses.ts";

/** Above the way to the leader and back, and below the time of a copy. */
const waitUsMax = 3_000;

const usual: ShopCase = { seed: 1, visits: visitsMax, roundsBefore: 4, roundsAfter: 25 };
const calm = cachePlay({ ...usual, roundsBefore: 1, roundsAfter: 0 });

const cases: readonly ShopCase[] = [
  // The first write after the cut is an order.
  usual,
  // The cut is late, and the first order is 24 visits away.
  { seed: 2, visits: 8, roundsBefore: 29, roundsAfter: 6 },
  // The load goes on until n1 has stepped down, which outlasts a rule that stops waiting.
  { ...usual, roundsAfter: 60 },
  // Under a light load, a few slow visits are a large part.
  { seed: 3, visits: 1, roundsBefore: 11, roundsAfter: 3 },
];

/** Each returns what is wrong with a run, or `null`. */
const judges = {
  "few-lost"({ sent, lost }: ShopRun) {
    const waiting = sent.find(({ isBeforeCut, value }) => isBeforeCut && value === 0);
    if (waiting !== undefined) return `A write to "${waiting.key}" never gets an answer, although it has been copied.`;
    return tooManyLost(lost, "n1");
  },
  "quick-answers"({ sent }: ShopRun) {
    if (waitUsOf(sent) <= waitUsMax) return null;
    const visits = visitsBeforeCut(sent);
    const slow = visits.filter((each) => each.waitUs > waitUsMax).length;
    const which = slow > 0.9 * visits.length ? "Nearly all" : `${slow} of ${visits.length}`;
    return `${which} visits before the cut waited for a copy, and took more than ${waitUsMax / 1_000} ms. Only 1 visit in 10 may be that slow.`;
  },
  "no-lost-order": ({ lost }: ShopRun) => ordersLost(lost, "n1"),
};

/** The check of one promise. */
export function cacheCheck(promise: keyof typeof judges): Check {
  const small = caseCheck({
    list: () => cases,
    run: (learner, each) => runCase(learner, each, promise),
    pictureOf(learner) {
      const run = promise === "no-lost-order" && runRule(learner, usual);
      return run && "lost" in run ? tableOf(usual, run) : {};
    },
  });
  const check: Check = {
    ...small,
    playing: { usual: calm, rulesOf: (learner) => cacheRules(learner) },
    runAgain: (learner, again) => runRule(learner, again as ShopCase),
  };
  // The scheduler decides how long a copy takes, so its runs show only losses.
  if (promise === "quick-answers") return check;
  return withRandomRuns(check, {
    runs: { early: 0, late: 200 },
    setups: [{ ids: calm.ids, stepsMax: 80, requestsMax: 30 }],
    faults: ["lose", "restart"],
    rulesOf: (learner, _setup, narrate) => cacheRules(learner, narrate, promise === "few-lost"),
  });
}

function runCase(learner: Learner, shopCase: ShopCase, promise: keyof typeof judges): Finding | null {
  const run = runRule(learner, shopCase);
  if ("stop" in run) return findingOfStop(learner, shopCase, run);
  const problem = judges[promise](run);
  if (problem === null) return null;
  const isLoss = [tooManyLost, ordersLost].some((judge) => judge(run.lost, "n1") === problem);
  // Late answers are judged before the cut. The picture of slow visits ends while they wait for their copy.
  const play = cachePlay(isLoss ? shopCase : { ...shopCase, roundsAfter: 0 }, run);
  const shown = promise === "quick-answers" ? branchOf(play, play.moves.length - 1) : play;
  const recording = replay(learner, shown, isLoss ? problem : null);
  return { problem, ...tableOf(shopCase, run), story: plainStory(storyOf(shopCase, run)), recording };
}

function runRule(learner: Learner, shopCase: ShopCase): ShopRun | StoppedRun {
  learner.journal.clear();
  return runShop((board) => new Caller(learner, board).exported("mayAnswer", readBoolean), shopCase);
}

function findingOfStop(learner: Learner, shopCase: ShopCase, { sent, stop }: StoppedRun): Finding {
  const isCut = sent.some(({ isBeforeCut }) => !isBeforeCut);
  const progress = `${isCut ? "n1's cable is cut. " : ""}The shop has sent ${count(sent.length, "write")} so far.`;
  const story = [...plainStory([loadText(shopCase.visits), progress])];
  const problem = stop.end({ story });
  return { problem, story, recording: replay(learner, cachePlay(shopCase), problem) };
}

function loadText(visits: number): string {
  return `n1 leads the cache. Every ${roundUs / 1_000} ms, the shop sends it ${count(visits, "visit")}, and sometimes an order.`;
}

function storyOf({ visits, roundsAfter }: ShopCase, { sent, successor }: ShopRun): readonly string[] {
  const afterCut = sent.filter(({ isBeforeCut }) => !isBeforeCut);
  const answered = afterCut.filter(({ value }) => value > 0).length;
  return [
    loadText(visits),
    `n1's cable is cut. In the next ${seconds(roundsAfter * roundUs)}, it gets ${count(afterCut.length, "write")}, and answers ${answered}.`,
    `${successor} takes over, with the writes that were copied before the cut.`,
  ];
}

/** If the run is traced, repeats it on the small cache. It is not shown unless it ends with `problem` there. */
function replay(learner: Learner, play: Play, problem: string | null): Recording | undefined {
  if (learner.tracedLines === undefined) return undefined;
  learner.journal.clear();
  const playground = playgroundOf(learner, cacheRules(learner), play);
  return playground.problem === problem ? playground.recording : undefined;
}

/** The figures of a run, below those of the two simple rules in the same case. */
function tableOf(shopCase: ShopCase, own: ShopRun): Pictured {
  const runs = [
    ["answer first", runReference(() => true, shopCase)],
    ["copy first", runReference((write) => write.uncopied === 0, shopCase)],
    ["your rule", own],
  ] as const;
  const rows = runs.map(([name, { sent, lost }]) => [
    name,
    `${lost.length}`,
    `${ordersIn(lost)}`,
    milliseconds(waitUsOf(sent)),
  ]);
  return pictured({ kind: "table", headings: ["rule", "lost writes", "lost orders", "9 of 10 visits within"], rows });
}

function visitsBeforeCut(sent: readonly Sent[]): readonly Sent[] {
  return sent.filter(({ key, isBeforeCut }) => key === "visits" && isBeforeCut);
}

/** The time within which 9 of 10 visits before the cut were answered. */
function waitUsOf(sent: readonly Sent[]): number {
  const waitsUs = visitsBeforeCut(sent).map(({ waitUs }) => waitUs);
  return waitsUs.sort((one, other) => one - other)[Math.ceil(0.9 * waitsUs.length) - 1] ?? 0;
}

function milliseconds(us: number): string {
  return Number.isFinite(us) ? `${(us / 1_000).toFixed(1)} ms` : "never";
}
