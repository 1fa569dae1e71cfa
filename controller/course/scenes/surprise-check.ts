/** A check that looks for the smallest surprises that break a promise, and then tries long cases and random runs. */

import type { Json } from "../../../device/json.ts";
import type { Body, Program } from "../../../device/node/index.ts";
import { createRandom } from "../../../device/random.ts";
import { hostOf } from "../../../sim/nodes/node-host.ts";
import {
  findSmallestFailure,
  type Judge,
  type Moment,
  momentsOf,
  problemOf,
  runWith,
  type SmallCase,
  type SmallRun,
} from "../../../sim/nodes/surprises.ts";
import { listed, ordinal } from "../../base/words.ts";
import { type Check, type Failure, type Problem, plainStory, type Sentence, stated } from "../check.ts";
import { surpriseDrawing } from "../narration/surprise-drawing.ts";
import { type Narrator, searchText, stepOf, surpriseRows } from "../narration/surprise-story.ts";
import type { Offer, PlayedRun } from "../play/rules.ts";
import { type ByHand, smallRules } from "../play/small-rules.ts";
import type { Learner } from "../script/learner.ts";
import { lineOfMessage } from "../script/learners-program.ts";
import { withRandomRuns } from "../search/random-runs.ts";
import type { RunRules, Scenario, Setup } from "../search/scenario.ts";
import type { Aim } from "../search/scheduler.ts";
import type { Looks } from "../trace/world-recording.ts";
import { type LongCase, withLongCases } from "./long-case.ts";
import { panelOfView, worldRecordingOf } from "./tracing.ts";

/** A promise, and the cases that test it. */
export type SurpriseSetting = {
  /** `given` is that of a random run's setup. */
  readonly program: (learner: Learner, isShown: boolean, given?: Setup["given"]) => Program;
  /** All are searched, in this order. */
  readonly cases: readonly [SearchedCase, ...SearchedCase[]];
  /** Tried after `cases`, and before the random runs. */
  readonly longCases: readonly LongCase[];
  /** The random runs. They have the view of the first case, and by default the requests for playing by hand. */
  readonly random: Omit<Scenario, "rulesOf"> &
    Pick<RunRules, "judge"> & {
      readonly requestsAt?: (node: string, run: PlayedRun, given: Setup["given"]) => readonly Offer[];
    };
  readonly aim?: Aim | undefined;
  readonly judge: Judge<Problem>;
  readonly byHand: ByHand;
  /** A run that fails is judged again with this much time for timers, which would slow all others. Default: it is not. */
  readonly patienceMs?: number;
  readonly narrator: Narrator;
  /** How the lab shows its runs. By default, a node's panel has what its clients see. */
  readonly looks?: Looks;
};

/** A small case, and the most surprises with which it is searched. */
export type SearchedCase = SmallCase & { readonly surprisesMax: number };

/** The data needed to replay a failure: the index of its case, and the surprises. */
type Again = { readonly small?: number; readonly surprises: readonly number[] };

/** A picture with more moments cannot be read. Collecting them takes quadratic time if views grow. */
const momentsMax = { drawn: 40, collected: 300 };
/** Only nodes that poll have more places for a surprise. */
const placesMax = 3_000;

/** Creates the check of a promise. */
export function surpriseCheck(setting: SurpriseSetting): Check {
  const { program: programOf, cases, random, narrator, patienceMs } = setting;
  const [first] = cases;
  const looks = {
    panelOf: panelOfView(first.view),
    separatesClients: first.view === undefined,
    inOwnWords: (body: Body) => withoutRequestIds(body, first),
    ...setting.looks,
  };
  const caseOf = ({ small = 0 }: Omit<Again, "surprises">): SmallCase => cases[small] ?? first;

  const patient = (small: SmallCase) => (patienceMs === undefined ? small : { ...small, settleMs: patienceMs });

  /** Call this before the runs that it judges: their retries and stories must get the same values from `crypto`. */
  function judgeOf(learner: Learner, small: SmallCase): Judge<Problem> {
    const { judge } = setting;
    if (patienceMs === undefined) return judge;
    let seed = learner.entropy.between(0, 2 ** 30);
    learner.entropy = createRandom(seed);
    return (run) => {
      learner.entropy = createRandom(seed);
      const problem = judge(run) && judge(runWith(programOf(learner, false), patient(small), run.surprises));
      if (problem === null) seed += 1;
      learner.entropy = createRandom(seed);
      return problem;
    };
  }

  function failureOf(learner: Learner, run: SmallRun, problem: Problem, found: string, again: Again): Failure {
    const isLong = run.isEndless || run.places.length > placesMax;
    const small = isLong ? caseOf(again) : patient(caseOf(again));
    const endUs = run.log.find((event) => event.kind === "fails")?.atUs ?? Number.POSITIVE_INFINITY;
    const all = momentsOf(programOf(learner, !isLong), small, run.surprises, momentsMax.collected);
    const moments = all.filter(({ atUs }) => atUs <= endUs);
    const isDrawn = !isLong && moments.length > 0 && moments.length <= momentsMax.drawn;
    const story = (run.isEndless ? upToLastSurprise(moments) : moments).flatMap((moment) => sentencesOf(run, moment));
    return {
      ...stated(problem),
      found,
      isStorm: run.isEndless,
      ...(isDrawn && { drawing: surpriseDrawing(run, moments, narrator) }),
      picture: isDrawn ? surpriseRows(run, moments, narrator) : [],
      story: story.length > 0 ? story : plainStory([`${listed(small.ids)} start.`]),
      recording: record(learner, run, again),
      again: again as Json,
    };
  }

  function sentencesOf(run: SmallRun, moment: Moment): Sentence[] {
    const step = stepOf(moment, run, narrator);
    if (step === null) return [];
    return [{ text: step.text, place: lineOfMoment(moment), ...(moment.kind === "surprise" && { isCause: true }) }];
  }

  function record(learner: Learner, run: SmallRun, again: Again) {
    const small = caseOf(again);
    const witness = worldRecordingOf(learner, { ids: small.ids });
    if (witness === undefined) return undefined;
    const onMoment = (moment: Moment): void => {
      for (const sentence of sentencesOf(run, moment)) {
        const isFault = moment.kind === "surprise" && ("node" in moment.place || moment.place.kind === "cut");
        if (isFault) witness.nextFault = sentence;
        else witness.tell(sentence.text, [], sentence.place);
      }
    };
    runWith(programOf(learner, true), small, run.surprises, { onMoment, witness, viewsMax: momentsMax.collected });
    return witness;
  }

  function runAgain(learner: Learner, again: Json): SmallRun {
    const { surprises, ...which } = again as Again;
    return runWith(programOf(learner, false), caseOf(which), surprises);
  }

  function repeat(learner: Learner, again: Json): Failure | null {
    const judge = judgeOf(learner, caseOf(again as Again));
    const run = runAgain(learner, again);
    const problem = problemOf(run, judge);
    return problem === null ? null : failureOf(learner, run, problem, "the same case as before", again as Again);
  }

  const smallCheck: Check = {
    search(learner) {
      let runs = 0;
      for (const [small, each] of cases.entries()) {
        const search = findSmallestFailure(programOf(learner, false), each, judgeOf(learner, each), each.surprisesMax);
        runs += search.runs;
        if (search.failure === null) continue;
        const countsSurprises = each.isAlwaysLate === undefined;
        const summary = countsSurprises
          ? searchText({ ...search, runs }, each.surprisesMax)
          : `found in the ${ordinal(runs)} run`;
        const { run, problem } = search.failure;
        const { surprises } = run;
        const isUsual = surprises.length === 0 && countsSurprises;
        const found = isUsual ? "in the usual order, without a surprise" : summary;
        const failure = failureOf(learner, run, problem, found, { small, surprises });
        return { summary, failure: { ...failure, facts: { ...failure.facts, countsSurprises } } };
      }
      const surprisesMax = Math.max(...cases.map((each) => each.surprisesMax));
      return { summary: searchText({ runs, failure: null }, surprisesMax), failure: null };
    },
    repeat,
    runAgain,
    playing: {
      usual: { ids: first.ids },
      looks,
      rulesOf: (learner, { given }) => ({
        ...looks,
        ...smallRules(programOf(learner, false, given), first, setting.byHand),
      }),
    },
  };

  const rulesOf: Scenario["rulesOf"] = (learner, { given }, narrate) => ({
    ...looks,
    start: hostOf(programOf(learner, narrate !== undefined, given)),
    view: first.view,
    requestsAt: (node, run) => random.requestsAt?.(node, run, given) ?? setting.byHand.requestsAt(node, run),
    judge: random.judge,
    judgeEnd: setting.judge,
    narrator,
  });
  return withRandomRuns(withLongCases(smallCheck, setting.longCases), { ...random, rulesOf }, setting.aim);
}

/** The simulator numbers the clients' requests, and no code reads that. The learner's own messages stay whole. */
function withoutRequestIds(body: Body, { clients }: SmallCase): Body {
  const { msg_id: _id, in_reply_to: _to, ...rest } = body;
  const isOfClient = clients.flat().some(({ body: { type } }) => [type, `${type}_ok`].includes(body.type));
  return isOfClient ? rest : body;
}

/** What follows in a storm only repeats. */
function upToLastSurprise(moments: readonly Moment[]): readonly Moment[] {
  return moments.slice(0, 1 + moments.findLastIndex(({ kind }) => kind === "surprise"));
}

function lineOfMoment(moment: Moment): string | null {
  switch (moment.kind) {
    case "answer":
      return lineOfMessage(moment.call.answer ?? {});
    case "view":
      return moment.now["place"] ?? null;
    case "surprise": {
      const { place } = moment;
      const flight = "flight" in place ? place.flight : place.lost[0];
      return flight === undefined ? null : lineOfMessage(flight.message.body);
    }
    default:
      return moment satisfies never;
  }
}
