/** What a lab with nodes declares for the shared search: what may happen in a run, and what must hold. */

import type { Json } from "../../../device/json.ts";
import type { Body, Message } from "../../../device/node/index.ts";
import type { SmallRun } from "../../../sim/nodes/surprises.ts";
import type { Problem, Seeds, Sentence } from "../check.ts";
import type { Narrator } from "../narration/surprise-story.ts";
import type { PlayedRun, Rules } from "../play/rules.ts";
import type { Learner } from "../script/learner.ts";

/**
 * What a task may allow besides late messages and late timers, which every task allows.
 *
 * - `lose`: any message is lost. Without this, only those of dead nodes are.
 * - `repeat`: a message that has arrived does so again, at any later time.
 * - `restart`: a node loses all that it has not saved, and starts again.
 * - `die`: a node ends for good. A majority survives.
 */
export type Fault = "lose" | "repeat" | "restart" | "die";

/** The random runs of one check. */
export type Scenario = {
  /** How many runs belong to the verdict. */
  readonly runs: Pick<Seeds, "early" | "late">;
  /** The runs take turns with these. List a setup several times to give it more runs. */
  readonly setups: readonly [Setup, ...Setup[]];
  readonly faults: readonly Fault[];
  /** The nodes that can restart. Default: all. */
  readonly restarting?: readonly string[];
  /** Messages that arrive at once, and are never lost or repeated. Default: none. */
  readonly isPrompt?: (message: Message, setup: Setup) => boolean;
  /** The node whose first request begins each run. Default: requests come at any step. */
  readonly opensAt?: string;
  /** Called at the start of each run. `narrate` is present only in a run that is shown. */
  rulesOf(learner: Learner, setup: Setup, narrate?: Narrate): RunRules;
};

/** Adds a sentence to the story of a run. */
export type Narrate = (sentence: Sentence) => void;

/** The nodes of a run, and its limits. */
export type Setup = {
  readonly ids: readonly string[];
  readonly stepsMax: number;
  readonly requestsMax: number;
  /** What else the rules need, as in a `Play`. */
  readonly given?: Json;
};

/** The rules of one run. */
export type RunRules = Omit<Rules, "judge" | "review" | "allows"> & {
  /** Returns what is wrong if the run ends now. While it finds a problem, the nodes get more time to repair it. */
  readonly judge: (run: SmallRun) => Problem | null;
  /** Called after each turn. Returns a problem that no time can repair, or `null`. */
  readonly watch?: ((run: PlayedRun) => Problem | null) | undefined;
  /** Describes answers, and changes of what clients see. Default: the rules narrate. */
  readonly narrator?: Pick<Narrator, "view" | "answer">;
  /** The learner's line that caused a change in what clients see. Default: unknown. */
  readonly placeOfView?: ((change: { readonly now: Body }) => string | null) | undefined;
};
