/** The further schedules of a program with threads, which wait for the replies to their calls, and may be delayed. */

import type { StageName } from "../../plan/stage-names.ts";
import type { StageCase } from "../../plan/stage-schedule.ts";
import { type CaseChoices, type Plot, usualSeeds } from "./plots.ts";

/** A blocking call takes only its first reply, and only until its timeout. So the copies of `repeat` cannot make a reply late for it. */
const plotsForCalls: Readonly<Partial<Record<StageName, readonly Plot[]>>> = {
  // The first reply to a vote arrives in the candidate's next term.
  replicate: [[3, "cut:A,late:B,wait,cut:B,wait,heal"]],
  split: [
    // A deposed leader's calls time out after it has learned of the new term.
    [3, "cut:A,write:A,elect:B,agree,wait,wait,wait,cut:AC,wait"],
    // Its entries are replaced while calls with them are under way.
    [3, "cut:A,writes:A,elect:B,write:B,heal,wait,wait,wait,wait"],
    // A leader loses its entries and is elected again. Only then does the first reply to those entries arrive.
    [
      5,
      "cut:AB,slow:B,writes:A,elect:C,agree,crash:B,cut:ACDE,agree,cut:AC,write:C,cut:ABDE,elect:A," +
        "cut:ABD,release,write:A,start:B,cut:BCE,elect:C,agree",
    ],
  ],
};

/** In each, something changes on a node while one of its goroutines may be held up between two steps. */
const plotsForDelays: Readonly<Partial<Record<StageName, readonly Plot[]>>> = {
  // Rivals ask for votes, and newer terms arrive at winners.
  elect: [[3, `busy,cut:A,rivals,elect:B,heal${",rivals,elect:A".repeat(4)}`, 6]],
  replicate: [
    // Requests arrive while entries are applied.
    [3, "busy,load,load,load,load", 3],
    // Only a comparison of the stores shows in which order each node has applied its entries.
    [3, "busy,writes:A,wait,wait,audit:ABC", 6],
  ],
  // A leader with requests under way is deposed by a refusal, which leaves its log as it is.
  split: [[3, `busy${",cut:A,elect:B,write:B,writes:A,cut:AC,wait,heal,agree,elect:A".repeat(3)}`, 12]],
  // Handlers overtake each other on a node that the majority needs, and what it has saved last counts.
  restart: [[3, `busy${",cut:C,writes:A,wait,crash:AB,start:AB,heal,elect:A".repeat(3)}`, 8]],
};

/** Adapts the cases of a stage. The aimed ones stay without delays, which could make them miss their aim. */
export function casesForThreads(
  stage: StageName,
  cases: readonly StageCase[],
  { firstSeed = 1, nodeCount, canDelay }: CaseChoices & { readonly canDelay: boolean },
): readonly StageCase[] {
  const isBusy = ({ seed }: StageCase) => canDelay && stage === "hostile" && seed % 2 === 0;
  const usual = cases.map((each) => (isBusy(each) ? { ...each, schedule: `busy,${each.schedule}` } : each));
  const further = [...(plotsForCalls[stage] ?? []), ...((canDelay && plotsForDelays[stage]) || [])]
    .filter(([count]) => count === (nodeCount ?? count))
    .flatMap(([count, schedule, seeds = usualSeeds]) =>
      Array.from({ length: seeds }, (_, run) => ({ stage, seed: firstSeed + run, nodeCount: count, schedule })),
    );
  return [...usual, ...further];
}
