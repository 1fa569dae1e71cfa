/** What a model of Jepsen's histories is. `models.ts` lists them. */

import type { Json } from "../../../device/json.ts";
import type { Quantiles } from "../../base/quantiles.ts";
import type { VerdictName } from "../check.ts";
import type { Operation } from "../history/operations.ts";
import type { Budget } from "../linearizability/budget.ts";
import type { Undecided } from "../linearizability/linearize.ts";
import type { JepsenOperation } from "./event.ts";

/** The meaning of operations, and the check of their promises. */
export type Model = {
  /** The value of `--model`. */
  readonly name: string;
  /** The values of `--consistency-models` that the model can check. The command refuses all others. */
  readonly consistencyModels?: readonly string[];
  /** Whether the functions and values are those of this model. Without `--model`, the only model that fits is used. */
  readonly fits: (operations: readonly JepsenOperation[]) => boolean;
  /**
   * Checks the operations of one key, or of a history without keys. They are in the order of their invocations.
   *
   * @throws OperationError at an operation that the model does not know, as `--model` does not ask `fits`.
   */
  readonly check: (operations: readonly JepsenOperation[], options: ModelOptions) => KeyFinding;
  /** Counts the elements of all keys together, whatever the verdict. */
  readonly figuresOf?: (keys: readonly (readonly JepsenOperation[])[]) => Figures;
  /** The same operations as those of our own histories. Only for a model of registers, which takes `initialValue`. */
  readonly asOwn?: (operations: readonly JepsenOperation[]) => readonly Operation[];
};

/** What the command passes to a model. */
export type ModelOptions = {
  /** Some of the model's `consistencyModels`; missing for its default. */
  readonly consistencyModels?: readonly string[];
  /** For registers: the value of each at first; missing for `nil`. */
  readonly initialValue?: Json;
  /** For a bank: the sum of all balances; missing for that of the first read. */
  readonly totalAmount?: number;
  /** For a bank: whether an account may be overdrawn. */
  readonly allowNegativeBalances?: boolean;
  /** For `set-full`: whether a stale element is an anomaly. */
  readonly linearizable?: boolean;
  /** The limits of a search, shared by all keys. */
  readonly budget: Budget;
};

/** The result of a model's check. */
export type Finding = {
  /** The promise that was checked, such as `linearizable` or `serializable`. */
  readonly name: string;
  readonly verdict: VerdictName;
  /** Whole sentences, for people. */
  readonly reason: string;
  /** The few operations that show it, which the command prints with their lines; empty unless `invalid`. */
  readonly operations: readonly JepsenOperation[];
  /** Printed above the operations. */
  readonly diagram?: string;
};

/** The finding on one key, with the cause of an `unknown`. */
export type KeyFinding = Finding & {
  /** Set if a search has reached a limit. */
  readonly undecided?: Undecided;
  /** Set if the key has no read, and its model demands no final one. The other keys then decide. */
  readonly isUnread?: true;
};

/** What became of the elements of a set or a queue. */
export type Figures = {
  readonly counts: Readonly<Record<string, number>>;
  readonly latenciesMs?: Readonly<Record<string, Quantiles | null>>;
};

/** The result for a whole history. */
export type CountedFinding = Finding & { readonly figures?: Figures };
