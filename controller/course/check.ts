/** What a lab checks in a learner's code. */

import type { Json } from "../../device/json.ts";
import type { Library } from "../check/raft/wording.ts";
import type { Figure } from "../experiment/report/figure.ts";
import type { Drawing } from "./narration/surprise-drawing.ts";
import type { Rules } from "./play/rules.ts";
import type { Learner } from "./script/learner.ts";
import type { Violation } from "./trace/marks.ts";
import type { Play } from "./trace/play.ts";
import type { Recording } from "./trace/recording.ts";
import type { Trace } from "./trace/trace.ts";
import type { Looks } from "./trace/world-recording.ts";

/** One promise that the learner's code must keep. */
export type Check = {
  /** Looks for a failure in all small cases, the smallest first. */
  search(learner: Learner): Outcome;
  /** Repeats the case of an earlier failure. `null` if it no longer fails. */
  repeat(learner: Learner, again: Json): Failure | null;
  /** Runs the case of a failure only once, for a debugger or for its diagnosis. Default: `repeat`. */
  readonly runAgain?: (learner: Learner, again: Json) => unknown;
  /** Tries a random case. Absent if `search` covers everything. */
  readonly trySeed?: (learner: Learner, seed: number) => Failure | null;
  /** Which of those belong to the verdict. Default: `usualSeeds`. */
  readonly seeds?: Seeds;
  /** Adds the lab's advice to a diagnosed failure, or replaces its account if the code has misled the check. */
  readonly explain?: (learner: Learner, failure: Failure) => Failure;
  /** Without `playing`: the case that the page shows while no failure is known, as `repeat` takes it. */
  readonly usualCase?: Json;
  /** Replaces `usualCase` if `repeat` would record another run than the one to show. */
  readonly tracePassed?: (learner: Learner) => Trace | undefined;
  /** Present if the learner's code runs on nodes, whose runs can be taken over. */
  readonly playing?: {
    /** An ordinary run. Default moves: the nodes run, and get the lab's first request. */
    readonly usual: Pick<Play, "ids" | "given"> & Partial<Pick<Play, "moves">>;
    /** How all runs of the check are shown, also those of its long cases. */
    readonly looks?: Looks;
    rulesOf(learner: Learner, play: Play): Rules;
  };
};

/**
 * How many random cases a check has. `early` ones follow its search. `late` ones run when all checks of the lab have passed,
 * so that they do not delay the failure of a later check. `text` follows their number in a summary.
 */
export type Seeds = { readonly early: number; readonly late: number; readonly text: string };

export const usualSeeds: Seeds = { early: 0, late: 200, text: "random cases" };

/** The result of a search. */
export type Outcome = {
  /** Example: `holds in all 183 runs with up to 3 surprises`. */
  readonly summary: string;
  /** A text diagram of the passing result, if there is anything to show. */
  readonly picture?: readonly string[];
  /** The same for the page. */
  readonly figures?: readonly Figure[];
  readonly failure: Failure | null;
};

/** A failure, as shown to the learner. */
export type Failure = {
  /** What is wrong, in one sentence. */
  readonly problem: string;
  readonly facts?: Facts | undefined;
  /** The learner's line at which a node stopped. */
  readonly place?: string | null;
  /** When the violation happened on the nodes' clocks, if the run went on after it. */
  readonly endMs?: number;
  /** The run was ended because its nodes did not stop sending. */
  readonly isStorm?: boolean;
  /** Set by the diagnosis of a storm: after this many steps, the run only repeats itself. */
  readonly shownSteps?: number;
  /** The check itself has thrown, so the fault may be Adrift's. */
  readonly isUnexplained?: true;
  /** The promise that is broken, if it is not the check's own. */
  readonly promise?: string;
  /** In labs 19 and 23: the rule of the paper that the code probably breaks. */
  readonly rule?: string;
  /** How it was found. Example: `1 surprise, found in the 4th run`. */
  readonly found: string;
  /** The lines of a text diagram. */
  readonly picture: readonly string[];
  /** The same for the page, which never shows the text diagram. */
  readonly figures?: readonly Figure[];
  /** The same diagram with the messages added, if the page can draw it. */
  readonly drawing?: Drawing;
  /** The run for the cluster view. Present only if `traceOf` repeats it. */
  readonly recording?: Recording | undefined;
  /** In place of `recording`: the moves that repeat the run under the rules for playing. */
  readonly play?: Play | undefined;
  readonly story: readonly Sentence[];
  /** The messages and timers behind an error or a storm. They overlap the story in time. */
  readonly causes?: { readonly title: string; readonly steps: readonly Sentence[] };
  /** Where the code reads a field that is never there. */
  readonly absentFields?: readonly Sentence[];
  /** The data that the check needs to repeat this case. */
  readonly again: Json;
};

/** What the texts of a failure say, for the code that depends on it. `--json` leaves these out. */
export type Facts = {
  /** The nodes that make no progress, if that is the problem. A broken property of Raft has them in its recording. */
  readonly stuck?: readonly string[] | undefined;
  /** The property of Raft that is broken. */
  readonly property?: string;
  /** The variable whose change a node of Raft has not reported. */
  readonly unreported?: string;
  /** Where the shown run ends, if the diagnosis has found an earlier cause than the check. */
  readonly violation?: Violation;
  /** A node has stopped at a message for which it has no handler. */
  readonly isMissingHandler?: boolean;
  /** A node has stopped with an error of the learner's TypeScript. */
  readonly hasThrown?: boolean;
  /** The error with which a node's process has ended. */
  readonly thrown?: string | undefined;
  /** Set if hints need the words of the program's library. */
  readonly library?: Library | undefined;
  /** `found` states how many surprises the run has. */
  readonly countsSurprises?: boolean;
};

/** What a judge finds: a sentence, perhaps with the promise that it breaks, or the nodes that are stuck. */
export type Problem = string | (Pick<Failure, "problem" | "promise" | "isStorm"> & Pick<Facts, "stuck">);

/** Something that happened, and the learner's line that did it, such as `tell.ts:12`. */
export type Sentence = {
  readonly text: string;
  readonly place: string | null;
  /** The failure needs this step, so a shortened story keeps it. */
  readonly isCause?: boolean;
  /** The learner's function failed in this step, which is the last one. */
  readonly isStop?: boolean;
};

/** The fields of a failure with this problem. */
export function stated(found: Problem): Pick<Failure, "problem" | "promise" | "isStorm" | "facts"> {
  if (typeof found === "string") return { problem: found };
  const { stuck, ...fields } = found;
  return { ...fields, facts: { stuck } };
}

/** The result of a search. `summary` is for one that has found no failure. */
export function outcomeOf(failure: Failure | null, summary = ""): Outcome {
  return { summary: failure?.found ?? summary, failure };
}

/** A check with further cases. It repeats those whose `again` has the field `mark` as `further` does. */
export function withCasesOf(check: Check, mark: string, further: Pick<Check, "repeat" | "runAgain">): Check {
  const ownerOf = (again: Json) => (Object.hasOwn(Object(again), mark) ? further : check);
  return {
    ...check,
    repeat: (learner, again) => ownerOf(again).repeat(learner, again),
    runAgain: (learner, again) => (ownerOf(again).runAgain ?? ownerOf(again).repeat)(learner, again),
  };
}

/** The lists that are shown below a failure's story. */
export function cluesOf({ causes, absentFields: steps }: Failure): readonly NonNullable<Failure["causes"]>[] {
  const fields = steps && {
    title: "These fields are read, but always undefined. Is a name misspelt, or a value missing?",
    steps,
  };
  return [causes && { ...causes, title: `${causes.title}:` }, fields].filter((clue) => clue !== undefined);
}

/** A story that names none of the learner's lines. */
export function plainStory(texts: readonly string[]): readonly Sentence[] {
  return texts.map((text) => ({ text, place: null }));
}
