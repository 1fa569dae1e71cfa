/** A guided story, as its author writes it. `tell.ts` finds its moments and facts in the runs. */

import type { Act } from "../../experiment/acts.ts";
import type { MessageKind } from "../film/film.ts";
import type { RunAddress } from "../tab/address.ts";
import type { PanelPart } from "../tab/bench/raft-panel.ts";
import type { ServiceView } from "../tab/services/service-view.ts";
import type { FilmSearch } from "./scene.ts";

export type Story = {
  /** By names that only the steps use. */
  readonly runs: Readonly<Record<string, StoryRun>>;
  /** Supplies the cluster view in place of Raft. */
  readonly service?: ServiceView;
  readonly steps: readonly Step[];
};

/**
 * A run, named as in the page's address. Bench and experiment are built-in ones, or files in `benches` and `experiments` beside
 * this one. It is simulated until `untilUs`, by default for the duration of the experiment.
 */
export type StoryRun = Pick<RunAddress, "bench" | "experiment" | "seed"> &
  Partial<RunAddress> & { readonly untilUs?: number; readonly cues?: readonly Cue[] };

/**
 * Acts whose moment depends on the run, such as a cut just when a board is elected. `before` is at the run's last act so far,
 * and the moment must be within two seconds of it. Each cue costs one more simulation.
 */
export type Cue = {
  readonly at: (before: FilmSearch) => number;
  /** In chronological order. Each happens at that moment, or `afterUs` later. */
  readonly acts: readonly (Omit<Act, "atUs"> & { readonly afterUs?: number })[];
};

/** A value, or a function that finds it in the run at the step's moment. */
export type Found<Value> = Value | ((scene: FilmSearch) => Value);

/**
 * What a picture can show. `cluster`: the present, with the named parts on its panels. `client` puts the reader on it. `rows`: the past,
 * small if it is below the cluster view. `logs`: the aligned logs. `detail`: all lines of a service's panels. With `entryTerm`, appends
 * name their previous entry.
 */
export type Part = "cluster" | Exclude<PanelPart, "roles"> | "client" | "rows" | "logs" | "detail";

/** One idea. A step that names no `run` or `show` keeps that of the step before. Nothing else is kept. */
export type Step = {
  /** A few words for the list of steps. They must not give a prediction's answer away. */
  readonly title: string;
  readonly run?: string;
  /** A second run, whose rows stand below those of the first. `FilmSearch.beside` has its facts. */
  readonly beside?: string;
  /**
   * Finds the step's moment. `before` is at the moment of the step before, or at 0 after a change of the run. By default, the
   * moment stays.
   */
  readonly at?: (before: FilmSearch) => number;
  /** Where playing starts. By default at the moment of the step before; after a change of the run, nothing plays. */
  readonly from?: (scene: FilmSearch) => number;
  /** One or two sentences. */
  readonly text: Found<string>;
  /** What the text states and does not read from the run, by a few words each. All must be true. */
  readonly claims?: (scene: FilmSearch) => Readonly<Record<string, boolean>>;
  readonly show?: readonly Part[];
  /** How much time the rows show. By default a little more than was played. */
  readonly spanUs?: Found<number>;
  /**
   * The kinds of messages that travel. By default, all messages with news travel: no repeated ones, and no
   * votes unless `terms` are shown.
   */
  readonly messages?: readonly MessageKind[];
  /** Lets only requests travel. */
  readonly hidesReplies?: boolean;
  /** For a reader who does not know leaders yet. */
  readonly hidesRoles?: boolean;
  /** The boards that matter. */
  readonly focus?: Found<readonly string[]>;
  /** The entries that matter. The aligned logs mark them, and the panels describe the first one. */
  readonly indexes?: Found<readonly number[]>;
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
  readonly choices: readonly { readonly text: Found<string>; readonly happens: (scene: FilmSearch) => boolean }[];
};
