/** A guided story, as its author writes it. `tell.ts` finds its moments and facts in the runs. */

import type { Act } from "../../experiment/acts.ts";
import type { MessageKind } from "../film/film.ts";
import type { RunAddress } from "../tab/address.ts";
import type { FilmEvent } from "../tab/cause/film-event.ts";
import type { LogFocus } from "../tab/ui-state.ts";
import type { Scene } from "./scene.ts";

export type Story = {
  /** By names that only the steps use. */
  readonly runs: Readonly<Record<string, StoryRun>>;
  readonly steps: readonly Step[];
};

/**
 * A run, named as in the page's address. Bench and experiment are ready ones, or files in `benches` and `experiments` beside
 * this one. It is simulated until `untilUs`, by default for the duration of the experiment.
 */
export type StoryRun = Pick<RunAddress, "bench" | "experiment" | "seed"> &
  Partial<RunAddress> & { readonly untilUs?: number; readonly cues?: readonly Cue[] };

/**
 * Acts whose moment depends on the run, such as a cut just when a board is elected. `before` is at the run's last act so far,
 * and the moment must be within two seconds of it. Each cue costs one more simulation.
 */
export type Cue = {
  readonly at: (before: Scene) => number;
  /** In chronological order. Each happens at that moment, or `afterUs` later. */
  readonly acts: readonly (Omit<Act, "atUs"> & { readonly afterUs?: number })[];
};

/** A value, or a function that finds it in the run at the step's moment. */
export type Found<Value> = Value | ((scene: Scene) => Value);

/**
 * What a picture can show. `bench`: the boards around their switch, above a small history.
 * `strip`: the history. `boards`: each board with its role and its cable. `terms` adds the terms' numbers and the votes,
 * `timers` the election timers of the bench, and `values` the boards' keys and values.
 * `logs`: the view of logs and
 * state. `client`: the reader's writes and reads. `clients`: all operations, in the strip. `service`: the service's panel.
 * `detail` adds that panel's second idea, such as sessions.
 */
export type Part =
  | "bench"
  | "strip"
  | "boards"
  | "terms"
  | "timers"
  | "values"
  | "logs"
  | "client"
  | "clients"
  | "service"
  | "detail"
  | "verdict";

/** One idea. A step that names no `run` or `show` keeps that of the step before. Nothing else is kept. */
export type Step = {
  /** A few words for the list of steps. They must not give a prediction's answer away. */
  readonly title: string;
  readonly run?: string;
  /** A second run, shown below the first at the same moment. `Scene.beside` has its facts. */
  readonly beside?: string;
  /**
   * Finds the step's moment. `before` is at the moment of the step before, or at 0 after a change of the run. By default, the
   * moment stays.
   */
  readonly at?: (before: Scene) => number;
  /** Where playing starts. By default at the moment of the step before; after a change of the run, nothing plays. */
  readonly from?: (scene: Scene) => number;
  /** One or two sentences. */
  readonly text: Found<string>;
  /** What the text states and does not read from the run, by a few words each. All must be true. */
  readonly claims?: (scene: Scene) => Readonly<Record<string, boolean>>;
  readonly show?: readonly Part[];
  /** How much time the strip shows. By default a little more than was played, or that of the explained event. */
  readonly spanUs?: Found<number>;
  /**
   * The kinds of messages that travel, and that the strip draws. By default, a strip or a service's panel has none, and other
   * pictures have all messages with news: no repeated ones, and no votes unless `terms` or `logs` are shown.
   */
  readonly messages?: readonly MessageKind[];
  /** Without it, a strip draws replies only close up. */
  readonly hidesReplies?: boolean;
  /** For a reader who does not know leaders yet. */
  readonly hidesRoles?: boolean;
  /** The boards that matter. The others are faded. */
  readonly focus?: Found<readonly string[]>;
  /** The columns of the logs that matter. */
  readonly indexes?: Found<readonly number[]>;
  /** What the view of logs leaves out; by default the leader's match and next index. */
  readonly without?: LogFocus["without"];
  /** An event to draw with its causes and effects. */
  readonly explain?: (scene: Scene) => FilmEvent;
  /** Asked before the step plays. */
  readonly predict?: Prediction;
  /**
   * Asks the reader for the run's next act before the step plays: by a button, or by a click on the cable or the board. The run
   * contains the act in any case.
   */
  readonly act?: { readonly prompt: Found<string>; readonly button: Found<string> };
};

export type Prediction = {
  readonly question: Found<string>;
  /** Exactly one of them happens, judged at the step's moment. */
  readonly choices: readonly { readonly text: Found<string>; readonly happens: (scene: Scene) => boolean }[];
};
