/** Prepares the history of one key for the search: its steps, the order of their events, and what can be left out. */

import type { Operation } from "../history/operations.ts";
import { type Action, actionOf } from "./actions.ts";
import { Liveness, type TimedAction } from "./liveness.ts";
import { absent, type State, unobserved, Values } from "./values.ts";

/** One operation on the key. */
export type Step = {
  readonly operation: Operation;
  readonly action: Action;
  /** The lines of invocation and completion; the latter is infinite if the outcome is unknown. */
  readonly invoke: number;
  readonly complete: number;
  /**
   * An observer never changes the state. A setter is possible in any state and overwrites it. All others are
   * changers.
   */
  readonly role: "observer" | "setter" | "changer";
  /** Possible in every state that this key can have, and without a trace after the next setter. */
  readonly hideable: boolean;
  /** The group of an indefinite step, -1 for the others. */
  readonly group: number;
  /** May not have happened at all; otherwise it took effect before its completion. */
  readonly optional: boolean;
};

/** Interchangeable indefinite steps: any of them may replace another one invoked after it. */
export type Group = {
  readonly action: Action;
  readonly role: Step["role"];
  /** After this line, it does not matter whether such a step takes effect. */
  readonly usefulUntil: number;
};

/** The input of the search. */
export type Plan = {
  readonly values: Values;
  /** How many values the operations name, and the length of their texts; the search finds the others. */
  readonly valuesNamed: number;
  readonly charactersNamed: number;
  /** In the order of their invocations. */
  readonly steps: readonly Step[];
  /** In real-time order: `i` where step `i` is invoked, `~i` where it completes. */
  readonly events: Int32Array;
  readonly groups: readonly Group[];
  /** Some step appends or adds, so that there are states which no operation names. */
  readonly grows: boolean;
  /** Some appends or adds have no known result, so only later reads show their order. */
  readonly hasUnknownGrowth: boolean;
  /** The last line at which a step requires this state. Afterwards it need not be distinguished from others. */
  readonly lastUseOf: (state: State) => number;
  /** Some step is possible in all states but one, so any change away from that state can matter. */
  readonly avoids: boolean;
};

/**
 * Plans the search for one key, whose operations are given in the order of their invocations.
 *
 * @param doubted Operations that may or may not have taken effect between their invocation and completion; their
 * results are ignored.
 */
export function planOf(operations: readonly Operation[], doubted: ReadonlySet<Operation> = new Set()): Plan {
  const values = new Values();
  const drafts = draftsOf(operations, doubted, values);
  const shape = shapeOf(drafts, values);
  const liveness = new Liveness(drafts);
  // Appends and adds build on the previous state, so then all states must remain distinct.
  if (!shape.grows) mergeUnusedStates(drafts, liveness);
  const groups: Group[] = [];
  const groupNumbers = new Map<string, number>();

  function groupOf(action: Action): number {
    const name = nameOf(action);
    let number = groupNumbers.get(name);
    if (number === undefined) {
      number = groups.length;
      groupNumbers.set(name, number);
      groups.push({ action, role: roleOf(action), usefulUntil: liveness.usefulUntil(action) });
    }
    return number;
  }

  const useful = drafts.filter(({ action, invoke, optional }) => !optional || liveness.usefulUntil(action) > invoke);
  const steps = useful.map(
    ({ operation, action, invoke, complete }): Step => ({
      operation,
      action,
      invoke,
      complete,
      role: roleOf(action),
      hideable: action.kind === "set" || (isUnknownGrowth(action) && shape.onlyTexts && !shape.removes),
      group: complete === never ? groupOf(action) : -1,
      optional: doubted.has(operation),
    }),
  );
  return {
    values,
    valuesNamed: values.size,
    charactersNamed: values.characters,
    steps,
    events: eventsOf(steps, shape),
    lastUseOf: (state) => (shape.grows ? never : liveness.lastUseOf(state)),
    groups,
    grows: shape.grows,
    hasUnknownGrowth: steps.some(({ action }) => isUnknownGrowth(action)),
    avoids: steps.some(({ action }) => action.kind === "differs" || action.kind === "remove"),
  };
}

/** Whether a step must take effect between its invocation and its completion. */
export function isCertain({ group, optional }: Step): boolean {
  return group < 0 && !optional;
}

const never = Number.POSITIVE_INFINITY;

type Draft = { readonly operation: Operation; action: Action } & Omit<TimedAction, "action">;

function draftsOf(operations: readonly Operation[], doubted: ReadonlySet<Operation>, values: Values): Draft[] {
  const drafts: Draft[] = [];
  for (const operation of operations) {
    const action = actionOf(operation, operation.outcome === "ok" && !doubted.has(operation), values);
    if (action === null) continue;
    const complete = operation.outcome === "ok" ? (operation.completeLine ?? never) : never;
    const optional = complete === never || doubted.has(operation);
    drafts.push({ operation, action, invoke: operation.invokeLine, complete, optional });
  }
  return drafts;
}

type Shape = {
  /** Some step appends or adds. */
  readonly grows: boolean;
  /** Some step removes any value that it finds. */
  readonly removes: boolean;
  /** The key only ever holds texts. */
  readonly onlyTexts: boolean;
};

function shapeOf(drafts: readonly Draft[], values: Values): Shape {
  const isText = (state: State): boolean => state === absent || typeof values.valueOf(state) === "string";
  let grows = false;
  let removes = false;
  let onlyTexts = true;
  for (const { action } of drafts) {
    if (action.kind === "add" || action.kind === "append") grows = true;
    if (action.kind === "remove") removes = true;
    if (action.kind === "add") onlyTexts = false;
    if (action.kind === "set" && !isText(action.state)) onlyTexts = false;
    if (action.kind === "swap" && !isText(action.to)) onlyTexts = false;
  }
  return { grows, removes, onlyTexts };
}

/** Replaces all states that no step requires by a single one. */
function mergeUnusedStates(drafts: readonly Draft[], liveness: Liveness): void {
  const isUnused = (state: State): boolean => state !== absent && liveness.lastUseOf(state) === 0;
  for (const draft of drafts) {
    const { action } = draft;
    if (action.kind === "set" && isUnused(action.state)) draft.action = { kind: "set", state: unobserved };
    if (action.kind === "swap" && isUnused(action.to)) draft.action = { ...action, to: unobserved };
  }
}

/** The events in real-time order, up to the last completion of a step that is not possible in every order. */
function eventsOf(steps: readonly Step[], shape: Shape): Int32Array {
  let end = 0;
  for (const { action, complete, optional } of steps) {
    const alwaysPossible = action.kind === "set" || (isUnknownGrowth(action) && shape.onlyTexts);
    if (complete !== never && !alwaysPossible && !optional) end = Math.max(end, complete);
  }
  const invoked: number[] = [];
  const completing: { readonly line: number; readonly index: number }[] = [];
  for (const [index, { invoke, complete }] of steps.entries()) {
    if (invoke > end) break;
    invoked.push(index);
    if (complete <= end) completing.push({ line: complete, index });
  }
  completing.sort((a, b) => a.line - b.line);
  return merged(steps, invoked, completing);
}

function merged(
  steps: readonly Step[],
  invoked: readonly number[],
  completing: readonly { readonly line: number; readonly index: number }[],
): Int32Array {
  const events = new Int32Array(invoked.length + completing.length);
  let length = 0;
  let done = 0;
  for (const index of invoked) {
    const invoke = steps[index]?.invoke ?? 0;
    for (let end = completing[done]; end !== undefined && end.line < invoke; end = completing[done]) {
      events[length++] = ~end.index;
      done += 1;
    }
    events[length++] = index;
  }
  for (const { index } of completing.slice(done)) events[length++] = ~index;
  return events;
}

/** A key that is unique to each action of indefinite steps. */
function nameOf(action: Action): string {
  switch (action.kind) {
    case "set":
    case "equals":
    case "differs":
      return `${action.kind} ${action.state}`;
    case "swap":
      return `swap ${action.from} ${action.to}`;
    case "add":
      return `add ${action.amount}`;
    case "append":
      return `append ${action.text}`;
    case "remove":
      return action.kind;
    default:
      return action satisfies never;
  }
}

function roleOf(action: Action): Step["role"] {
  if (action.kind === "equals" || action.kind === "differs") return "observer";
  return action.kind === "set" ? "setter" : "changer";
}

function isUnknownGrowth(action: Action): boolean {
  return (action.kind === "append" || action.kind === "add") && action.result === null;
}
