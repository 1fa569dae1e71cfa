/** The models that promise linearizability. Each translates its operations into those of our own histories. */

import { isList, type Json } from "../../../device/json.ts";
import { findMiscounts } from "../exactly-once.ts";
import { countOf, lastAnswerOf } from "../explain.ts";
import { show } from "../history/history.ts";
import { isPair, type Operation } from "../history/operations.ts";
import { afterInitialWrite } from "../initial-value.ts";
import { linearize } from "../linearizability/linearize.ts";
import { proveFirstWrong } from "../wrong-answer/first-wrong.ts";
import { type JepsenOperation, OperationError } from "./event.ts";
import type { Finding, KeyFinding, Model, ModelOptions } from "./model.ts";

/** What an operation does to its key; `null` if nothing. */
type Meaning = Pick<Operation, "op" | "value" | "result"> | null;
type Meanings = Readonly<Record<string, (operation: JepsenOperation, hasAppends: boolean) => Meaning>>;

/** A failed cas had no effect, and shows nothing about the value. */
const register = linearizableModel("cas-register", ["write", "cas"], {
  read: ({ result }) => ({ op: "read", value: undefined, result }),
  // As in Knossos, the value of the completion counts: a client may choose it after the invocation.
  write: ({ value, result }) => ({ op: "write", value: result ?? value, result: undefined }),
  cas: (operation) => {
    const { value, result } = operation;
    const pair = isPair(result) ? result : value;
    if (isPair(pair)) return { op: "cas", value: pair, result: result !== false };
    const withKey = "With a key, it is [key expected new], and reads and writes have the value [key value].";
    throw new OperationError(operation, `the value of a cas must be [expected new], not ${show(value)}. ${withKey}`);
  },
});

/** A register. A read of a list where no client writes one belongs to another model, such as Jepsen's `comments`. */
export const casRegister: Model = {
  ...register,
  fits: (operations) =>
    register.fits(operations) &&
    (operations.some(({ f, value }) => f === "cas" || isList(value)) ||
      !operations.some(({ result }) => isList(result))),
};

const texts = linearizableModel("kv", ["get", "put", "append"], {
  get: (get, hasAppends) => ({ op: "read", value: undefined, result: stored(get, get.result, hasAppends) }),
  put: (put, hasAppends) => ({ op: "write", value: stored(put, put.value, hasAppends), result: undefined }),
  append: (operation) => {
    const { value } = operation;
    if (typeof value === "string") return value === "" ? null : { op: "append", value, result: undefined };
    throw new OperationError(operation, `the value of an append must be a string, not ${show(value)}.`);
  },
});

/** Porcupine's key-value store, in which an absent key and the empty text are the same. */
export const keyValue: Model = {
  ...texts,
  check(operations, { initialValue = null, ...options }) {
    const append = operations.find(({ f }) => f === "append");
    const first = append === undefined ? initialValue : stored(append, initialValue, true);
    return texts.check(operations, { ...options, initialValue: first === "" ? null : first });
  },
};

/** What an append does to other values than texts is not defined, so no verdict on them would be sound. */
function stored(operation: JepsenOperation, value: Json, hasAppends: boolean): Json {
  if (!hasAppends || value === null || typeof value === "string") return value === "" ? null : value;
  throw new OperationError(operation, `a key with appends must hold a string, not ${show(value)}.`);
}

/**
 * A model whose functions have the meanings in `table`.
 *
 * @param typical The functions that no other model has.
 */
export function linearizableModel(name: string, typical: readonly string[], table: Meanings): Model {
  const meanings = new Map(Object.entries(table));

  function meaningOf(operation: JepsenOperation, hasAppends: boolean): Meaning {
    const meaning = meanings.get(operation.f ?? "");
    if (meaning !== undefined) return meaning(operation, hasAppends);
    const known = [...meanings.keys()].join(", ");
    throw new OperationError(operation, `"f" is ${show(operation.f)}; the model ${name} has only ${known}.`);
  }
  function asOwn(operations: readonly JepsenOperation[]): readonly Operation[] {
    const hasAppends = operations.some(({ f }) => f === "append");
    return operations
      .map((operation) => translate(operation, meaningOf(operation, hasAppends)))
      .filter((own) => own !== null);
  }
  return {
    name,
    fits: (operations) =>
      operations.every(({ f }) => meanings.has(f ?? "")) && operations.some(({ f }) => typical.includes(f ?? "")),
    check: (operations, options) => check(operations, asOwn(operations), options),
    asOwn,
  };
}

const aboutNil = "A read of nil means that the register is empty; Knossos would accept it in any state.";

function check(
  operations: readonly JepsenOperation[],
  own: readonly Operation[],
  { budget, initialValue = null }: ModelOptions,
): KeyFinding {
  const name = "linearizable";
  const translated = afterInitialWrite(own, initialValue);
  const byKey = new Map([["", translated]]);
  const invalid = (near: Operation): Finding => {
    const contradiction = proveFirstWrong(byKey, "", near, budget).operations;
    const positions = new Set(contradiction.map(({ invokeLine }) => invokeLine));
    const shown = operations.filter(({ invokePosition }) => positions.has(invokePosition));
    const reason =
      shown.length === 1
        ? "No order of the other operations explains the result of this one."
        : `These ${shown.length} operations contradict each other: in whatever order they took effect, each at one ` +
          "moment between its invocation and its completion, clients cannot have seen what they saw.";
    const readsNil = shown.some(({ f, outcome, result }) => f === "read" && outcome === "ok" && result === null);
    const start = shown.length < contradiction.length ? ` The value at first is ${show(initialValue)}.` : "";
    return {
      name,
      verdict: "invalid",
      reason: `${reason}${start}${readsNil ? ` ${aboutNil}` : ""}`,
      operations: shown,
    };
  };
  const miscounted = lastAnswerOf(findMiscounts({ byKey })[0]?.operations ?? []);
  if (miscounted !== null) return invalid(miscounted);
  const outcome = linearize(translated, budget);
  if (outcome.verdict === "invalid") return invalid(outcome.at);
  if (outcome.verdict === "unknown")
    return { name, verdict: "unknown", reason: "", operations: [], undecided: outcome };
  const reason = `One order of ${countOf(operations.length, "operation")} explains all results, and agrees with real time.`;
  return { name, verdict: outcome.verdict, reason, operations: [] };
}

/** Positions take the place of lines, which define real time for the search. */
function translate(operation: JepsenOperation, meaning: Meaning): Operation | null {
  if (meaning === null) return null;
  const { process, outcome, invokePosition, completePosition } = operation;
  return {
    process,
    op: meaning.op,
    key: "",
    value: meaning.value,
    result: outcome === "ok" ? meaning.result : undefined,
    outcome,
    board: null,
    token: null,
    invokedAtUs: invokePosition,
    completedAtUs: completePosition,
    invokeLine: invokePosition,
    completeLine: completePosition,
  };
}
