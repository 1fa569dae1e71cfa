/** Sets that grow and shrink on several nodes: in the end, does every node have what it must have? */

import { broken, type Call, endOf, type Judged, kept, keyOf, lastFinalCalls, overdue, silentNode } from "./calls.ts";
import { type Losses, lossOf } from "./losses.ts";

/** An element that was added or removed. */
export type SetChange = { readonly element: unknown; readonly call: Call };

/** What clients did to a set. */
export type SetHistory = {
  readonly adds: readonly SetChange[];
  readonly removes: readonly SetChange[];
  /** Answered reads. */
  readonly reads: readonly { readonly elements: readonly unknown[]; readonly call: Call }[];
  /** Whether a read may list an element twice, as Maelstrom allows. */
  readonly allowsRepeats?: boolean;
};

const name = "complete";

/**
 * Checks that no node returns an element twice or one that no client added, and that in the end every node has all
 * elements that were acknowledged or returned, except those that were removed.
 */
export function checkSet(calls: readonly Call[], { adds, removes, reads, allowsRepeats = false }: SetHistory): Judged {
  const elements = elementsOf(adds, removes);
  let remark = "";
  for (const { elements: found, call } of reads) {
    const seen = new Set<string>();
    for (const element of found) {
      const key = keyOf(element);
      const known = elements.get(key);
      if (known === undefined || known.adds.length === 0) {
        return broken(name, `${call.node} returned ${key}, which no client ever added.`, [call], element);
      }
      const { adds: added } = known;
      if (added.every((add) => add.call.invokedAtUs > endOf(call))) {
        const reason = `${call.node} returned ${key} before any client added it.`;
        return broken(name, reason, [call, ...added.map(callOf)], element);
      }
      if (!call.isFinal) known.firstRead ??= call;
      if (seen.has(key) && allowsRepeats)
        remark ||= ` But ${call.node} returned ${key} twice, which Maelstrom accepts too.`;
      else if (seen.has(key)) {
        const why = added.length > 1 ? " It was added more than once, but a set contains it once." : "";
        return broken(name, `${call.node} returned ${key} twice.${why}`, [...added.map(callOf), call], element);
      }
      seen.add(key);
    }
  }
  const finals = lastFinalCalls(calls);
  const end = silentNode(name, finals) ?? checkEnd(elements, finals, reads);
  return end.verdict === "valid" ? kept(name, end.reason + remark) : end;
}

/** The acknowledged adds and removes that no final read shows. Each element counts once. */
export function lostChanges({ adds, removes, reads }: SetHistory): Losses {
  const finals = reads.filter(({ call }) => call.isFinal).map(({ elements }) => new Set(elements.map(keyOf)));
  const lost = [...elementsOf(adds, removes).values()].flatMap((element) => {
    const expected = expectationOf(element);
    if (expected === "either" || finals.some((found) => found.has(element.key) === (expected === "present"))) return [];
    return [element[expected === "present" ? "adds" : "removes"].filter(({ call }) => call.outcome === "ok")];
  });
  return { ...lossOf(lost.flat()), count: lost.filter(({ length }) => length > 0).length };
}

function checkEnd(
  elements: ReadonlyMap<string, Element>,
  finals: ReadonlyMap<string, Call>,
  reads: SetHistory["reads"],
): Judged {
  const found = new Map(reads.map(({ elements: list, call }) => [call, new Set(list.map(keyOf))]));
  const missing: Wrong[] = [];
  const excess: Wrong[] = [];
  let required = 0;
  for (const element of elements.values()) {
    const expected = expectationOf(element);
    if (expected === "present") required += 1;
    for (const final of finals.values()) {
      const isPresent = found.get(final)?.has(element.key) ?? false;
      if (expected === "present" && !isPresent) missing.push({ element, final });
      if (expected === "absent" && isPresent) excess.push({ element, final });
    }
  }
  const [lost] = missing;
  if (lost !== undefined) {
    const { element, final } = lost;
    const add = element.adds.find(({ call }) => call.outcome === "ok");
    const read = add === undefined ? element.firstRead : undefined;
    const why = read === undefined ? `${add?.call.node} acknowledged it` : `${read.node} had returned it`;
    const reason = `${final.node} does not have ${element.key} in the end, although ${why}. ${extentOf(missing, finals.size)}.`;
    const changes = [...element.adds, ...element.removes].map(callOf);
    return overdue(name, reason, [...changes, read ?? final, final], element.value);
  }
  const [returned] = excess;
  if (returned !== undefined) {
    const { element, final } = returned;
    const remove = element.removes.find(({ call }) => call.outcome === "ok");
    const why =
      remove === undefined
        ? `${element.adds[0]?.call.node} refused to add it`
        : `${remove.call.node} had it and removed it`;
    const reason = `${final.node} still has ${element.key} in the end, although ${why}.`;
    const shown = [...element.adds.map(callOf), ...element.removes.map(callOf), final];
    return (remove === undefined ? broken : overdue)(name, reason, shown, element.value);
  }
  return kept(name, `In the end, each of ${finals.size} nodes has all ${required} elements that it must have.`);
}

function extentOf(missing: readonly Wrong[], nodeCount: number): string {
  if (missing.length === 1) return "Everything else arrived";
  const { size } = new Set(missing.map(({ element }) => element));
  if (missing.length < size * nodeCount) return `${missing.length} elements are missing, counted on each node`;
  return size === 1 ? "No node has it" : `${size} elements are lost: no node has them`;
}

type Element = {
  readonly key: string;
  readonly value: unknown;
  readonly adds: SetChange[];
  readonly removes: SetChange[];
  /** The first read before the final ones that returned it. */
  firstRead?: Call;
};
type Wrong = { readonly element: Element; readonly final: Call };

function elementsOf(adds: readonly SetChange[], removes: readonly SetChange[]): ReadonlyMap<string, Element> {
  const elements = new Map<string, Element>();
  for (const [kind, changes] of [["adds", adds] as const, ["removes", removes] as const]) {
    for (const change of changes) {
      const key = keyOf(change.element);
      const element = elements.get(key) ?? { key, value: change.element, adds: [], removes: [] };
      elements.set(key, element);
      element[kind].push(change);
    }
  }
  return elements;
}

/**
 * Whether an element must be there in the end. A remove deletes only what its node had, so it decides about an add
 * only if both went to the same node, one after the other, or if it was over before the add began.
 */
function expectationOf({ adds, removes, firstRead }: Element): "present" | "absent" | "either" {
  const effective = adds.filter(({ call }) => call.outcome !== "fail");
  const removed = removes.filter(({ call }) => call.outcome !== "fail");
  const survives = (add: Call) => removed.every(({ call }) => isBefore(call, add));
  if (effective.some(({ call }) => call.outcome === "ok" && survives(call))) return "present";
  if (firstRead !== undefined && effective.length > 0 && removed.length === 0) return "present";
  const isRemoved = (add: Call) =>
    removed.some(({ call }) => call.outcome === "ok" && call.node === add.node && isBefore(add, call));
  return effective.every(({ call }) => call.outcome === "ok" && isRemoved(call)) ? "absent" : "either";
}

function isBefore(one: Call, other: Call): boolean {
  return one.outcome === "ok" && one.completedAtUs !== null && one.completedAtUs < other.invokedAtUs;
}

function callOf({ call }: SetChange): Call {
  return call;
}

/** An element's key in a map. A run reads millions of numbers, for which `keyOf` is too slow. */
export function identityOf(element: unknown): unknown {
  return typeof element === "number" ? element : keyOf(element);
}
