/** The errors with which Adrift ends a learner's run. */

/** A mistake in the learner's code that Adrift has found. */
export class LearnerMistake extends Error {
  override readonly name = "Mistake";
}

/** Each call of the learner's code returns, but the run takes too long. */
export class Overrun extends LearnerMistake {}
