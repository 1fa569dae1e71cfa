/**
 * Finds the changes that a suite catches, without running the whole suite for each of them.
 *
 * A change that survives costs a whole run, and most changes that get this far survive. So they are applied together. If the
 * suite passes, all have survived. If a case fails, the group is halved until single changes fail that case, and the others go on
 * with the remaining cases. Only a change that fails alone counts as caught. One change can hide another, so the count may be
 * too low, but never too high.
 */

/** A run of a suite that ended early. */
export type Failure<Case> = {
  /** What failed, as text. */
  readonly by: string;
  /** The case that failed, or several if it is not known which of them did. */
  readonly suspects: readonly Case[];
  /** The cases that have not passed, including the suspects. */
  readonly remaining: readonly Case[];
};

/** Runs cases with these changes applied, until one fails. */
export type Suite<Change, Case> = (changes: readonly Change[], cases: readonly Case[]) => Promise<Failure<Case> | null>;

export class Sieve<Change, Case> {
  readonly #suite: Suite<Change, Case>;
  readonly #onCaught: (change: Change, by: string) => void;
  /** The cases that are known to pass without a change. */
  readonly #trusted = new Set<Case>();

  constructor(suite: Suite<Change, Case>, onCaught: (change: Change, by: string) => void) {
    this.#suite = suite;
    this.#onCaught = onCaught;
  }

  /** The changes of the group that no case catches. Rejects if a case fails without any change. */
  async survivorsOf(group: readonly Change[], cases: readonly Case[]): Promise<readonly Change[]> {
    const [first, second] = group;
    if (first === undefined) return [];
    const failure = await this.#suite(group, cases);
    if (failure === null) return group;
    const { by, suspects, remaining } = failure;
    await this.#verify(suspects);
    if (second === undefined) {
      this.#onCaught(first, by);
      return [];
    }
    const others = await this.#survivorsOfHalves(group, suspects);
    if (suspects.length === remaining.length) return others;
    // If no single change is to blame, the changes disturb each other, and must run apart.
    if (others.length === group.length) return await this.#survivorsOfHalves(group, remaining);
    return await this.survivorsOf(others, remaining);
  }

  async #survivorsOfHalves(group: readonly Change[], cases: readonly Case[]): Promise<readonly Change[]> {
    const middle = Math.ceil(group.length / 2);
    const first = await this.survivorsOf(group.slice(0, middle), cases);
    return [...first, ...(await this.survivorsOf(group.slice(middle), cases))];
  }

  async #verify(cases: readonly Case[]): Promise<void> {
    const unknown = cases.filter((each) => !this.#trusted.has(each));
    if (unknown.length === 0) return;
    const failure = await this.#suite([], unknown);
    if (failure !== null) throw new Error(`The unchanged code fails, so a catch would prove nothing: ${failure.by}`);
    for (const each of unknown) this.#trusted.add(each);
  }
}
