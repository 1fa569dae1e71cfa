/** A sketch: the little of a film that a small picture needs. `npm run page:gallery` prepares them from real runs. */

/** A period, in milliseconds of the run. */
export type SketchPeriod = { readonly fromMs: number; readonly toMs: number };

/** A period in which a board ran, as `leader`, `follower`, or `stale`: a leader that reaches no majority. */
export type SketchSpan = SketchPeriod & { readonly role: string; readonly term: number };

export type Sketch = SketchPeriod & {
  /** In the order of the page's rows. */
  readonly boards: readonly { readonly name: string; readonly spans: readonly SketchSpan[] }[];
  /** `after` is the index of the board above the disconnection. */
  readonly disconnections: readonly (SketchPeriod & { readonly after: number })[];
  /** When faults began. */
  readonly faultsMs: readonly number[];
  /** A digit for each of equal parts of the period: 0 for no answers to clients, 9 for the most. */
  readonly answers: string;
  /** When the last answer arrived whose change was lost; empty if none was. */
  readonly lossesMs: readonly number[];
};

/** A built-in experiment in the gallery. */
export type Exhibit = {
  readonly experiment: string;
  readonly theme: string;
  /** The address of the moment that shows its point. */
  readonly link: string;
  /** A hash of the bench and the experiment, by which a test finds outdated sketches without running them. */
  readonly source: string;
  readonly sketch: Sketch;
};
