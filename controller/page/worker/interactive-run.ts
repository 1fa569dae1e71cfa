/** A simulated run that carries out its user's acts when their time comes. */

import { lawful, type Mutant } from "../../../sim/laws.ts";
import type { Parts } from "../../experiment/parts.ts";
import { Recorder } from "../film/recorder.ts";
import type { RunDescription } from "./protocol.ts";

/** How much of a run is simulated before the worker yields to other messages. */
export const sliceUs = 20_000_000;

/** What a worker can simulate. Its entry point decides, and so determines the size of its script. */
export type WorkerParts = Parts & { readonly mutants: readonly Mutant[] };

export class InteractiveRun {
  readonly recorder: Recorder;
  #run: RunDescription;
  /** The start of the film. The page already has everything before it. */
  #sinceUs: number;
  /** How many acts were carried out. */
  #done = 0;

  constructor(run: RunDescription, sinceUs: number, parts: WorkerParts) {
    const settings = { seed: run.seed, ...run.conditions, ...lawsOf(run, parts) };
    this.recorder = new Recorder(run.experiment, run.bench, settings, parts);
    this.#run = run;
    this.#sinceUs = sinceUs;
  }

  get run(): RunDescription {
    return this.#run;
  }

  get nowUs(): number {
    return this.recorder.session.nowUs;
  }

  /** Continues until `untilUs`, with the acts up to then. */
  to(untilUs: number): void {
    const unseenUs = Math.min(untilUs, this.#sinceUs - 1);
    if (this.nowUs < unseenUs) {
      this.#advance(unseenUs);
      this.recorder.beginPart();
    }
    this.#advance(untilUs);
  }

  /** Continues as another run, filmed from `sinceUs`. Returns `false` if that time has passed or the pasts differ. */
  become(run: RunDescription, sinceUs: number): boolean {
    const pastOf = ({ bench, experiment, seed, mutant, conditions, acts }: RunDescription): string =>
      JSON.stringify([bench, experiment, seed, mutant, conditions, acts.slice(0, this.#done)]);
    if (this.nowUs >= sinceUs || pastOf(run) !== pastOf(this.#run)) return false;
    this.#run = run;
    this.#sinceUs = sinceUs;
    return true;
  }

  #advance(untilUs: number): void {
    for (const act of this.#run.acts.slice(this.#done)) {
      if (act.atUs > untilUs) break;
      this.recorder.to(act.atUs);
      this.recorder.act(act);
      this.#done += 1;
    }
    this.recorder.to(untilUs);
  }
}

/** With a mutant, a run continues until a client observes the damage. Campaigns end at the first broken invariant. */
export function lawsOf(
  { mutant, conditions }: Pick<RunDescription, "mutant" | "conditions">,
  { mutants }: WorkerParts,
) {
  const laws = mutants.find(({ name }) => name === mutant)?.laws;
  return laws === undefined ? { laws: lawful } : { laws, showsDamage: conditions === undefined };
}
