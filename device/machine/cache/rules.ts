/** The rules of the machine `cache`, each a pure function, so that a mutant can replace one. */

/** The correct rules. */
export const cacheRules = {
  /** An entry's fence must be the node whose czxid is its token. The host then checks that this node still exists. */
  hasToken(fenceCzxid: number, token: number): boolean {
    return fenceCzxid === token;
  },

  /** An entry must follow the last one under its token: a leader may send it again in a new session. */
  follows(number: number, lastNumber: number): boolean {
    return number === lastNumber + 1;
  },

  /** A snapshot contains the saved replies of `ONCE`. */
  snapshotAnswers<Answer>(answers: readonly Answer[]): readonly Answer[] {
    return answers;
  },
};

/** The set of rules that the machine uses. */
export type CacheRules = typeof cacheRules;
