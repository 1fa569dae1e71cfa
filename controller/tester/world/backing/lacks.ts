/** The doubts about a program that needs more than the boards of `--with` provide. */

import { listed } from "../../../base/words.ts";
import { type Doubt, voiding } from "../../programs/doubt.ts";

/** A program may send any number of different words. */
const namedMax = 5;
const advice = "with a server of your own and --outside (docs/reference/backing-services.md).";

type Group = { readonly names: Set<string>; readonly fromUs: number };

/** What the boards of one run have reported. See `OnLack`. */
export class Lacks {
  readonly #byIsGuess = new Map<boolean, Group>();

  /** @param atUs No later than the request, in the run's time. */
  add(lack: string, isGuess: boolean, atUs: number): void {
    const group = this.#byIsGuess.get(isGuess) ?? { names: new Set<string>(), fromUs: atUs };
    if (group.names.size < namedMax) group.names.add(lack);
    this.#byIsGuess.set(isGuess, group);
  }

  /** A guess voids no run, since a client may only have tried that request, and works without it. */
  get doubts(): readonly Doubt[] {
    const [certain, guessed] = [this.#byIsGuess.get(false), this.#byIsGuess.get(true)];
    const doubts: Doubt[] = [];
    if (certain !== undefined) {
      const reason = `The program uses ${listed([...certain.names])}, which the services of --with lack. Test it ${advice}`;
      doubts.push(voiding(reason, certain.fromUs));
    }
    if (guessed !== undefined) {
      const reason =
        `The program has sent ${listed([...guessed.names])}, which the services of --with do not know. ` +
        `Unless that is a mistake, test it ${advice}`;
      doubts.push({ reason, causes: "wrong answers", fromUs: guessed.fromUs });
    }
    return doubts;
  }
}
