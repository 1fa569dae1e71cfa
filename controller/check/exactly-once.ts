/**
 * Checks that every add and append counted once. If a key is only added to, or only appended to, each observed value
 * must contain everything acknowledged before, and nothing twice. Linearizability implies this, but this check is
 * cheap, gives a clear reason, and still works where the search for an order gives up.
 */

import { show, showName } from "./history/history.ts";
import { type History, numberSeenBy, type Operation } from "./history/operations.ts";
import { shrink } from "./linearizability/shrink.ts";
import { countBelow } from "./linearizability/sorted.ts";

/** An add or append that counted twice or was lost, and the operation that observed it. */
export type Miscount = {
  readonly kind: "lost" | "repeated" | "either";
  readonly key: string;
  readonly reason: string;
  /** The observer and the operations that it miscounts. They are contradictory by themselves. */
  readonly operations: readonly Operation[];
};

/** The first miscount of each key that has one. Finding none does not prove that there is none. */
export function findMiscounts(history: Pick<History, "byKey">): Miscount[] {
  const found: Miscount[] = [];
  for (const [key, all] of history.byKey) {
    const operations = all.filter(({ outcome }) => outcome !== "fail");
    const consistsOf = (op: Operation["op"]): boolean =>
      operations.some((each) => each.op === op) && operations.every((each) => each.op === op || each.op === "read");
    const miscount = consistsOf("add") ? miscountOfAdds(key, operations) : null;
    const other = miscount === null && consistsOf("append") ? miscountOfAppends(key, operations) : miscount;
    if (other !== null) found.push(other);
  }
  return found;
}

/**
 * An observed number must lie between two sums. Both contain the adds acknowledged before the observer began. The
 * lower one also contains all possible adds that lower the number, the upper one all that raise it.
 */
function miscountOfAdds(key: string, operations: readonly Operation[]): Miscount | null {
  const adds = operations.filter(({ op }) => op === "add");
  const backwards = stepBackwards(key, adds, operations);
  if (backwards !== null) return backwards;
  if (!adds.every((add) => Number.isSafeInteger(amountOf(add)))) return null;
  const begun = new RunningSums(adds, ({ invokeLine }) => invokeLine);
  const acknowledged = new RunningSums(adds.filter(isOk), completionOf);

  for (const observer of operations) {
    if (!isOk(observer)) continue;
    const seen = observer.result ?? 0;
    if (typeof seen !== "number") continue;
    const before = acknowledged.until(observer.invokeLine);
    const possible = begun.until(completionOf(observer));
    const own = observer.op === "add" ? amountOf(observer) : 0;
    const lowest = before.up + possible.down + Math.max(own, 0);
    const highest = before.down + possible.up + Math.min(own, 0);
    if (seen >= lowest && seen <= highest) continue;
    const kind = kindOf(seen < lowest, possible);
    const bounds = lowest === highest ? `${lowest}` : `between ${lowest} and ${highest}`;
    return {
      kind,
      key,
      reason:
        `${showName(observer.process)} saw ${show(seen)} at "${showName(key)}", but the adds acknowledged before, with any of the open ones, ` +
        `give ${bounds}: some add ${troubles[kind]}.`,
      operations: evidenceAgainst(observer, operations, adds),
    };
  }
  return null;
}

/** The observer and the adds that it miscounts, or a smaller contradiction if these are too many to read. */
function evidenceAgainst(
  observer: Operation,
  operations: readonly Operation[],
  adds: readonly Operation[],
): readonly Operation[] {
  const counted = countedBy(observer, operations, adds);
  return counted.length <= readableMax ? counted : shrink(operations, observer);
}

/** The most operations that a reader can follow. */
const readableMax = 8;

/**
 * The observer and the adds that it could count. If the adds since the previous completed operation suffice to show
 * the miscount, only these.
 */
function countedBy(
  observer: Operation,
  operations: readonly Operation[],
  adds: readonly Operation[],
): readonly Operation[] {
  const end = completionOf(observer);
  const possible = adds.filter(({ invokeLine }) => invokeLine < end);
  const earlier = operations
    .filter((each) => isOk(each) && completionOf(each) < observer.invokeLine)
    .reduce<Operation | null>((last, each) => (completionOf(each) > (last?.completeLine ?? 0) ? each : last), null);
  const since = possible.filter((add) => add !== earlier && completionOf(add) > (earlier?.invokeLine ?? 0));
  const most = since.reduce(
    (sum, add) => sum + Math.max(amountOf(add), 0),
    earlier === null ? 0 : numberSeenBy(earlier),
  );
  const suffices = earlier !== null && numberSeenBy(observer) > most;
  const shown = new Set(suffices ? [earlier, ...since, observer] : [...possible, observer]);
  return [...shown].sort((a, b) => a.invokeLine - b.invokeLine);
}

/** Finds an observer that saw less than an earlier one, on a key where all adds are positive. */
function stepBackwards(key: string, adds: readonly Operation[], operations: readonly Operation[]): Miscount | null {
  if (!adds.every((add) => amountOf(add) > 0)) return null;
  const completed = operations.filter(isOk).sort((a, b) => completionOf(a) - completionOf(b));
  let next = 0;
  let highest: Operation | null = null;
  for (const observer of operations) {
    if (!isOk(observer)) continue;
    for (let earlier = completed[next]; earlier !== undefined; earlier = completed[next]) {
      if (completionOf(earlier) > observer.invokeLine) break;
      if (highest === null || numberSeenBy(earlier) > numberSeenBy(highest)) highest = earlier;
      next += 1;
    }
    if (highest === null) continue;
    const least = numberSeenBy(highest) + amountOf(observer);
    if (numberSeenBy(observer) >= least) continue;
    const reason =
      `${showName(observer.process)} saw ${numberSeenBy(observer)} at "${showName(key)}", but the value must be at least ${least}: ` +
      `${showName(highest.process)} had seen ${numberSeenBy(highest)} before, and all adds are positive. An add was lost, or an earlier one counted twice.`;
    return { kind: "lost", key, reason, operations: [highest, observer] };
  }
  return null;
}

const troubles = {
  lost: "was lost",
  repeated: "counted more than once",
  either: "was lost or counted more than once",
} as const;

/** Whether an add was lost or repeated. With both positive and negative adds, this cannot be decided. */
function kindOf(isTooLow: boolean, possible: { readonly up: number; readonly down: number }): Miscount["kind"] {
  if (possible.up > 0 && possible.down < 0) return "either";
  return isTooLow === possible.up > 0 ? "lost" : "repeated";
}

/** The running sums of positive and of negative amounts. */
class RunningSums {
  readonly #lines: number[] = [];
  readonly #sums: { readonly up: number; readonly down: number }[] = [{ up: 0, down: 0 }];

  constructor(adds: readonly Operation[], lineOf: (add: Operation) => number) {
    let up = 0;
    let down = 0;
    for (const add of adds.toSorted((a, b) => lineOf(a) - lineOf(b))) {
      up += Math.max(amountOf(add), 0);
      down += Math.min(amountOf(add), 0);
      this.#lines.push(lineOf(add));
      this.#sums.push({ up, down });
    }
  }

  /** The sums of the adds before `line`. */
  until(line: number): { readonly up: number; readonly down: number } {
    return this.#sums[countBelow(this.#lines, line)] ?? { up: 0, down: 0 };
  }
}

/**
 * If no appended text is a prefix of another, the longest observed text splits into appends in only one way, and each
 * observed prefix of it contains the first few of them.
 */
function miscountOfAppends(key: string, operations: readonly Operation[]): Miscount | null {
  const appends = operations.filter(({ op }) => op === "append");
  const byText = new Map(appends.map((append) => [textOf(append), append]));
  if (byText.size !== appends.length || !isPrefixFree([...byText.keys()])) return null;
  const observers = operations.filter(
    (each) => isOk(each) && typeof (each.result ?? "") === "string" && isObserver(each),
  );
  const longest = observers.reduce<Operation | null>(
    (best, each) => (best === null || seenBy(each).length > seenBy(best).length ? each : best),
    null,
  );
  if (longest === null) return null;

  const ends = new Map<Operation, number>();
  for (const { append, end } of pieces(seenBy(longest), byText)) {
    if (append === null) return null;
    if (ends.has(append)) {
      const reason = `${showName(longest.process)} saw ${show(textOf(append))} twice at "${showName(key)}"; it was appended once.`;
      return { kind: "repeated", key, reason, operations: [append, longest] };
    }
    ends.set(append, end);
  }
  return lostAppend(key, observers, appends, ends, seenBy(longest));
}

function lostAppend(
  key: string,
  observers: readonly Operation[],
  appends: readonly Operation[],
  ends: ReadonlyMap<Operation, number>,
  longest: string,
): Miscount | null {
  const acknowledged = appends.filter(isOk).sort((a, b) => completionOf(a) - completionOf(b));
  let next = 0;
  let last: Operation | null = null;
  for (const observer of observers) {
    for (let append = acknowledged[next]; append !== undefined; append = acknowledged[next]) {
      if (completionOf(append) > observer.invokeLine) break;
      if (last === null || endOf(append, ends) > endOf(last, ends)) last = append;
      next += 1;
    }
    const seen = seenBy(observer);
    if (last === null || seen.length >= endOf(last, ends) || !longest.startsWith(seen)) continue;
    const reason =
      `${showName(observer.process)} did not see ${show(textOf(last))} at "${showName(key)}", though it had been appended, ` +
      `and acknowledged to ${showName(last.process)}, before.`;
    return { kind: "lost", key, reason, operations: [last, observer] };
  }
  return null;
}

function endOf(append: Operation, ends: ReadonlyMap<Operation, number>): number {
  return ends.get(append) ?? Number.POSITIVE_INFINITY;
}

/** Splits a text into appends. Yields `null` for the rest if it does not consist of appends. */
function* pieces(
  text: string,
  byText: ReadonlyMap<string, Operation>,
): Generator<{ readonly append: Operation | null; readonly end: number }> {
  const lengths = [...new Set([...byText.keys()].map((piece) => piece.length))];
  let start = 0;
  while (start < text.length) {
    let append: Operation | null = null;
    for (const length of lengths) append ??= byText.get(text.slice(start, start + length)) ?? null;
    start = append === null ? text.length : start + textOf(append).length;
    yield { append, end: start };
  }
}

function isPrefixFree(texts: readonly string[]): boolean {
  const sorted = texts.toSorted();
  return sorted.every((text, index) => text !== "" && !(sorted[index + 1] ?? "").startsWith(text));
}

/** An append without a result did not observe anything. */
function isObserver({ op, result }: Operation): boolean {
  return op === "read" || typeof result === "string";
}

function seenBy({ result }: Operation): string {
  return typeof result === "string" ? result : "";
}

function isOk({ outcome }: Operation): boolean {
  return outcome === "ok";
}

function completionOf({ completeLine }: Operation): number {
  return completeLine ?? Number.POSITIVE_INFINITY;
}

function amountOf({ value }: Operation): number {
  return typeof value === "number" ? value : 0;
}

function textOf({ value }: Operation): string {
  return typeof value === "string" ? value : "";
}
