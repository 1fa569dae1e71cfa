/** A user's model, and the calls that are checked against it. */

/**
 * What a system would do if it handled one call at a time. All functions must be pure: the checker calls them many
 * times and in any order.
 *
 * Inputs, outputs and states are data: primitives, plain objects, arrays, `Map`, `Set`, `Date` and typed arrays.
 */
export type Model<State, Input, Output = unknown> = {
  /** The state before the first call. With `partition`, each part begins in it. */
  readonly initial: State;
  /**
   * The next state and the right output. Return a list if several outcomes are right, and an empty list if the call
   * cannot take effect in this state.
   *
   * @param seen The recorded output, for what a model cannot predict, such as a random id.
   * @param isUnknown Whether the call got no answer, so that `seen` is missing. It may have taken effect all the same.
   */
  readonly step: (
    state: State,
    input: Input,
    seen: Output | undefined,
    isUnknown: boolean,
  ) => Transition<State, Output> | readonly Transition<State, Output>[];
  /** Names the independent part that a call concerns, such as its key. Each part has a state of its own. */
  readonly partition?: (input: Input) => string | number;
  /** Gives the same key to states that no later call can distinguish. A state that is not data needs one. */
  readonly stateKey?: (state: State) => string | number;
  /** The words for a call in explanations, which add its output. */
  readonly describe?: (input: Input) => string;
  /** Declares that the state only grows. The checker relies on that, and can then find a violation despite dozens of unanswered calls. */
  readonly grows?: GrowthDeclaration<Input>;
};

/** No call removes or replaces anything, so each right answer to a read contains all earlier ones to the same input. */
export type GrowthDeclaration<Input> = {
  readonly where: Growth;
  /** Whether a call is such a read. Without `seen`, its `step` must give a right answer, or leave out the parts that it cannot predict. */
  readonly isRead: (input: Input) => boolean;
};

/** The values of `Growth`. */
export const growths = ["at the end", "at the start", "unordered", "anywhere"] as const;

/**
 * Where lists and strings gain elements; numbers only rise. `unordered` also declares that calls commute, as in a set or a sum:
 * what a write adds does not depend on the others.
 */
export type Growth = (typeof growths)[number];

/** One right outcome of a call. */
export type Transition<State, Output = unknown> = {
  readonly state: State;
  /** Compared with the recorded output by content. Missing, `undefined` and `null` all mean that there is none. */
  readonly output?: Output | undefined;
};

/** One call of a client, as it was recorded. */
export type Call<Input = unknown, Output = unknown> = {
  /** The client, which makes one call at a time. */
  readonly process?: string | number | undefined;
  readonly input: Input;
  readonly output?: Output | undefined;
  /**
   * `ok`: it took effect between `start` and `end`. `fail`: it certainly had no effect. `info`: it may take effect at
   * any time after `start`, or never. The default is `ok` with an `end`, and `info` without one.
   */
  readonly outcome?: "ok" | "fail" | "info" | undefined;
  /** Times in any unit, all by one clock. Calls of different processes overlap if one starts just as the other ends. */
  readonly start: number;
  readonly end?: number | null | undefined;
  /** Names the clock of these times. Calls with different clocks are refused. */
  readonly clockId?: string | undefined;
  /** What the call threw, if its outcome is not `ok`. The verdict's reason quotes the first error. */
  readonly error?: string | undefined;
};

/** A fault of the model, which shows nothing about the system. If the model threw an error, that is the `cause`. */
export class ModelError extends Error {
  override readonly name = "ModelError";
}
