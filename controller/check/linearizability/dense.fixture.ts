/** Tiny histories of one key with arbitrary results from very few values, so that rare combinations of operations are frequent. */

import type { Random } from "../../../device/random.ts";
import type { Operation } from "../history/operations.ts";

type Call = Pick<Operation, "op" | "value" | "result">;

/** Draws two to six operations, in the order of their invocations. */
export function denseHistory(random: Random): Operation[] {
  const count = random.between(2, 7);
  const draws = callsOf(random, random.chance(2, 3));
  const used = Array.from({ length: random.between(2, 5) }, () => random.pick(draws));
  const operations: Operation[] = [];
  const open: Omit<Operation, "completeLine">[] = [];
  for (let line = 1; operations.length < count; line += 1) {
    if (operations.length + open.length < count && (open.length === 0 || random.chance(1, 2))) {
      const outcome = random.chance(1, 6) ? "info" : "ok";
      const { result, ...call } = random.pick(used)();
      const times = { invokeLine: line, invokedAtUs: line, completedAtUs: null };
      const who = { process: `c${line}`, key: "k", board: null, token: null };
      open.push({ ...who, ...times, ...call, outcome, result: outcome === "ok" ? result : undefined });
    } else {
      const completing = open.splice(random.between(0, open.length), 1);
      operations.push(...completing.map((each) => ({ ...each, completeLine: line, completedAtUs: line })));
    }
  }
  return operations.sort((one, other) => one.invokeLine - other.invokeLine);
}

function callsOf(random: Random, isText: boolean): readonly (() => Call)[] {
  const value = () => random.pick<string | number>(isText ? ["a", "b", "ab", "ba"] : [1, 2, 3, 4]);
  const valueOrNone = () => (random.chance(1, 5) ? null : value());
  const grow = (): Call =>
    isText ? { op: "append", value: random.pick(["a", "b"]) } : { op: "add", value: random.pick([1, 2, 2, -1]) };
  return [
    grow,
    grow,
    () => ({ ...grow(), result: value() }),
    () => ({ op: "read", result: valueOrNone() }),
    () => ({ op: "write", value: value() }),
    () => ({ op: "cas", value: [valueOrNone(), value()], result: false }),
    () => ({ op: "cas", value: [valueOrNone(), value()], result: random.chance(1, 2) }),
    () => ({ op: "delete", result: random.pick([true, false, null]) }),
  ];
}
