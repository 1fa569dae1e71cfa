/** What a turn has changed in a node's state, down to single fields. */

import type { TraceStep } from "../../../course/trace/trace.ts";
import { type Composite, isTimer, type Value } from "../../../course/variables/value.ts";
import { isNoise, labelOf, type Path, type Resolved, View } from "./view.ts";

/** `before` is absent if the part is new, and `after` if it is gone. */
export type Change = {
  readonly path: Path;
  /** The path as code. */
  readonly label: string;
  readonly before?: Value | undefined;
  readonly after?: Value | undefined;
};

type Place = Pick<Change, "path" | "label">;
type Parts = Pick<Composite, "entries" | "size">;

/** A list or map with more changes counts as replaced. */
const changesMax = 8;

/** The changes from one state to another. Those of timers are last, since most steps have one. */
export function changesBetween(before: View, after: View): readonly Change[] {
  /** The pairs of composites that are being compared. Meeting one again is a cycle. */
  const open = new Set<string>();

  function ofParts(old: Parts, now: Parts, placeOf: (key: string) => Place): readonly Change[] {
    const oldValues = new Map(old.entries.map(({ key, value }) => [key, value]));
    const newKeys = new Set(now.entries.map(({ key }) => key));
    const siblings = new Set(now.entries.map(({ value }) => (isComposite(value) ? value.id : null)));
    const changed = now.entries.flatMap(({ key, value }, at) => {
      const oldValue = oldValues.get(key);
      if (oldValue === undefined)
        return isSurelyAbsent(old, now, at) && !isNoise(value) ? { ...placeOf(key), after: value } : [];
      // An object's changes are listed at its home. Siblings that share it list them too: that sharing is rarely meant.
      const isListedElsewhere = isAlias(value) && isAlias(oldValue) && !siblings.has(value.id);
      if (isListedElsewhere && after.homeOf(value)?.label === before.homeOf(oldValue)?.label) return [];
      return ofValue(oldValue, value, placeOf(key));
    });
    const removed = old.entries.filter(
      ({ key, value }, at) => !newKeys.has(key) && isSurelyAbsent(now, old, at) && !isNoise(value),
    );
    return [...changed, ...removed.map(({ key, value }) => ({ ...placeOf(key), before: value }))];
  }

  function ofValue(oldValue: Value, value: Value, place: Place): readonly Change[] {
    const [old, now] = [before.resolve(oldValue), after.resolve(value)];
    const replaced = [{ ...place, before: oldValue, after: value }];
    if (typeof old === "string" || typeof now === "string") return old === now ? [] : replaced;
    if (old.kind !== now.kind || old.name !== now.name) return replaced;
    const pair = `${old.id} ${now.id}`;
    if (old === now || open.has(pair)) return [];
    open.add(pair);
    const parent = { value: now, label: place.label };
    const inner = ofParts(old, now, (key) => ({ path: [...place.path, key], label: labelOf(parent, key) }));
    open.delete(pair);
    if (inner.length === 0) return old.size === now.size || now.kind === "object" ? [] : replaced;
    // The members of a set have no names.
    return now.kind === "set" || (now.kind !== "object" && inner.length > changesMax) ? replaced : inner;
  }

  const partsOf = ({ state }: View) => ({ entries: state, size: state.length });
  const all = ofParts(partsOf(before), partsOf(after), (key) => ({ path: [key], label: key }));
  const isOfTimer = (change: Change) => isTimer(change.after) || isTimer(change.before);
  return [...all.filter((change) => !isOfTimer(change)), ...all.filter(isOfTimer)];
}

/** The index of the latest step before `at` in which a node has created or changed the value at a path; -1 if there is none. */
export function lastChangeBefore(steps: readonly TraceStep[], at: number, node: string, path: Path): number {
  return steps.findLastIndex(({ turn }, index) => {
    if (index >= at || turn?.node !== node || turn.variables === undefined) return false;
    const { state, before = [] } = turn.variables;
    const [old, now] = [new View({ state: before }), new View({ state })];
    const [oldValue, value] = [old.at(path), now.at(path)];
    if (typeof oldValue !== "object" || typeof value !== "object") return oldValue !== value;
    // A part of the value may have changed, or something that contains it may have been replaced.
    return changesBetween(old, now).some((change) => change.path.every((key, depth) => key === (path[depth] ?? key)));
  });
}

/** Whether `one` lacks the entry at this index of `other`. If `one` is cut, that is sure only of those that `other` has more. */
function isSurelyAbsent(one: Parts, other: Parts, at: number): boolean {
  return one.entries.length === one.size || at >= other.entries.length - (other.size - one.size);
}

function isComposite(value: Value): value is Exclude<Resolved, string> {
  return typeof value !== "string" && value.kind !== "alias";
}

function isAlias(value: Value): value is Exclude<Value, Resolved> {
  return typeof value !== "string" && value.kind === "alias";
}
