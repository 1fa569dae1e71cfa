/** What a lab with nodes declares for the shared search: what may happen in a run, and what must hold. */

import type { Message } from "../../../device/node/index.ts";
import type { SmallRun } from "../../../sim/nodes/surprises.ts";
import type { Problem, Seeds, Sentence } from "../check.ts";
import type { Narrator } from "../narration/surprise-story.ts";
import type { Rules } from "../play/rules.ts";
import type { Learner } from "../script/learner.ts";
import type { Play } from "../trace/play.ts";

/**
 * What a task may allow besides late messages and late timers, which every task allows.
 *
 * - `lose`: any message is lost. Without this, only those of dead nodes are.
 * - `repeat`: a message that has arrived does so again, at any later time.
 * - `restart`: a node loses all that it has not saved, and starts again.
 * - `die`: a node ends for good. A majority survives.
 */
export type Fault = "lose" | "repeat" | "restart" | "die";

/** Time passes, in which timers end and messages arrive at once, except those between the pairs of nodes in `links`. */
export type Outage = {
  readonly kind: "outage";
  readonly days: number;
  /** Ends it sooner. Without this, timers are late, but one that is started again and again ends at least once a day. */
  readonly timeouts?: number;
  readonly links?: readonly (readonly string[])[];
  /** Whether the messages on those links are held back. Default: they are lost. */
  readonly isLate?: boolean;
  /** A node that crashes at the beginning, and starts at the end. */
  readonly down?: string;
};

/** The random runs of one check. */
export type Scenario = Task & {
  /** How many runs belong to the verdict. */
  readonly runs: Pick<Seeds, "early" | "late">;
  /** The runs take turns with these. List a setup several times to give it more runs. */
  readonly setups: readonly [RandomSetup, ...RandomSetup[]];
};

/** What may happen in any run of a check, and what must hold. */
export type Task = {
  readonly faults: readonly Fault[];
  /** The nodes that can restart. Default: all. */
  readonly restarting?: readonly string[];
  /** Messages that arrive at once, and are never lost or repeated. Default: none. */
  readonly isPrompt?: (message: Message, setup: Setup) => boolean;
  /** The node whose first request begins each run. Default: requests come at any step. */
  readonly opensAt?: string;
  /** Called at the start of each run. `narrate` is present only in a run that is shown. */
  rulesOf(learner: Learner, setup: Setup & { readonly seed: number }, narrate?: Narrate): RunRules;
};

/** Adds a sentence to the story of a run. */
export type Narrate = (sentence: Sentence) => void;

/** The nodes of a run, and what else its rules need. */
export type Setup = Pick<Play, "ids" | "given">;

/** The same, with the limits of a random run. */
export type RandomSetup = Setup & { readonly stepsMax: number; readonly requestsMax: number; readonly style?: Style };

/**
 * How requests meet. By default they come at any step, so most runs have many open ones, and few that follow each other.
 *
 * - `stalls`: a request waits until all messages have arrived, except those to one node, which changes after a few requests. So
 *   the other nodes finish one request after the other, while the answers to that node grow old.
 * - `rivals`: most other nodes get the same request at the same moment. That makes ties, and ties among those.
 */
export type Style = "stalls" | "rivals";

/** The rules of one run. As in a run by hand, `judge` finds what no time can repair. It is called after each turn. */
export type RunRules = Rules & {
  /**
   * Returns what is wrong if the run ends now. While it finds a problem, the nodes get more time to repair it. `isIdle`: no
   * message is on its way, and no timer runs.
   */
  readonly judgeEnd?: ((run: SmallRun, isIdle: boolean) => Problem | null) | undefined;
  /** Whether the run ends with its last step, so that its story has each message that counts. Default: a calm follows. */
  readonly endsAtOnce?: boolean;
  /** Whether nodes can interrupt each other forever. Then the calm favours none, and its story lists the first messages. */
  readonly hasDuels?: boolean;
  /** Describes answers, and changes of what clients see. Default: the rules narrate. */
  readonly narrator?: Narrator;
};
