/** Finds the keys of a history. Operations on different keys are independent, so each key is checked by itself. */

import { isList, type Json } from "../../../device/json.ts";
import { show } from "../history/history.ts";
import { isPair } from "../history/operations.ts";
import { type JepsenOperation, OperationError } from "./event.ts";
import { nameOf } from "./notation.ts";

const withoutArgument = new Set(["read", "get", "dequeue", "drain", "acquire", "release"]);

/**
 * Takes the keys off the values, if these are the pairs `[key value]` of `jepsen.independent`. A cas may also be
 * `[key expected new]`.
 *
 * @throws OperationError if only some operations have a key.
 */
export function withKeys(operations: readonly JepsenOperation[]): readonly JepsenOperation[] {
  const keyless = operations.filter(({ key }) => key === null);
  const [first] = keyless;
  if (first === undefined) return operations;
  if (keyless.length < operations.length) {
    throw new OperationError(first, '"key" is missing, although other operations have one.');
  }
  const paired = operations.map(withPairedCas);
  return paired.some(isReadOfKey) || paired.every(mayHaveKey) ? paired.map(withKey) : operations;
}

/**
 * Whether the pairs that `withKeys` takes for keys could also be the values of one object, such as a register of points. A cas
 * rules that out, since what it expects would be a pair too.
 */
export function mayBeValues(operations: readonly JepsenOperation[]): boolean {
  return operations.every((each) => each.key === null && each.f !== "cas" && mayHaveKey(each) && !namesOnlyKey(each));
}

/** Turns a cas of `[key expected new]` into one of `[key [expected new]]`. */
function withPairedCas(operation: JepsenOperation): JepsenOperation {
  if (operation.f !== "cas" || !(isTriple(operation.value) || isTriple(operation.result))) return operation;
  const paired = (value: Json): Json => (isTriple(value) ? [value[0], value.slice(1)] : value);
  return { ...operation, value: paired(operation.value), result: paired(operation.result) };
}

function isTriple(value: Json): value is readonly [Json, Json, Json] {
  return isList(value) && value.length === 3;
}

/** A read has no argument, so `[key nil]` can only name a key. */
function isReadOfKey({ f, value }: JepsenOperation): boolean {
  return (f === "read" || f === "get") && isPair(value) && value[1] === null;
}

function namesOnlyKey({ f, value }: JepsenOperation): boolean {
  return withoutArgument.has(f ?? "") && isPair(value) && value[1] === null;
}

/** A cas without a key and a transaction of two steps are pairs too. */
function mayHaveKey({ f, value }: JepsenOperation): boolean {
  return isPair(value) && typeof value[0] !== "object" && (f !== "cas" || isPair(value[1]));
}

function withKey(operation: JepsenOperation): JepsenOperation {
  const { value, result } = operation;
  const refuse = (what: string, found: Json): OperationError =>
    new OperationError(
      operation,
      `${what} is ${show(found)}; in a history of independent keys it must be [key value].`,
    );
  if (!isPair(value)) throw refuse("the value", value);
  const key = nameOf(value[0]);
  if (result === null && !isReadOfKey(operation)) return { ...operation, key, value: value[1] };
  if (operation.outcome !== "ok") return { ...operation, key, value: value[1] };
  if (!isPair(result) || nameOf(result[0]) !== key) throw refuse(`the result for key ${show(value[0])}`, result);
  return { ...operation, key, value: value[1], result: result[1] };
}
