import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { growOnlyCounter, observedRemoveSet, type Replicated, replicatedText, upDownCounter } from "./index.ts";

const ids = ["n1", "n2", "n3"];

/** What happens at a node: a change, or it receives the state of another, perhaps again. */
type Step = { readonly at: number; readonly from: number; readonly value: number; readonly isMerge: boolean };

const steps = fc.array(
  fc.record({ at: fc.nat(2), from: fc.nat(2), value: fc.integer({ min: 0, max: 5 }), isMerge: fc.boolean() }),
  { maxLength: 40 },
);

type Copy<State> = Replicated<State> & { readonly value: () => unknown };

/** Lets copies change and merge at random, then merges all of them, and returns their values. */
function valuesAfter<State, Changes>(
  create: (id: string) => Copy<State> & Changes,
  change: (copy: Changes, value: number) => void,
  history: readonly Step[],
): unknown[] {
  const copies = ids.map(create);
  const merge = (to: Copy<State> | undefined, from: Copy<State> | undefined) => {
    // As on the wire: nodes share no memory.
    if (to !== undefined && from !== undefined) to.merge(structuredClone(from.state()));
  };
  for (const { at, from, value, isMerge } of history) {
    const copy = copies[at];
    if (isMerge) merge(copy, copies[from]);
    else if (copy !== undefined) change(copy, value);
  }
  for (const from of copies) for (const to of copies) merge(to, from);
  return copies.map((copy) => copy.value());
}

function changesOf(history: readonly Step[]): number[] {
  return history.filter(({ isMerge }) => !isMerge).map(({ value }) => value);
}

describe("whatever the nodes do and in whatever order states arrive", () => {
  test("a growing counter shows the sum everywhere", async () => {
    await fc.assert(
      fc.property(steps, (history) => {
        const sum = changesOf(history).reduce((one, other) => one + other, 0);
        const values = valuesAfter(growOnlyCounter, (copy, value) => copy.add(value), history);
        expect(values).toEqual([sum, sum, sum]);
      }),
      { numRuns: 40 },
    );
  });

  test("a counter that goes down too shows the sum everywhere", async () => {
    await fc.assert(
      fc.property(steps, (history) => {
        const sum = changesOf(history).reduce((one, other) => one + other - 2, 0);
        const values = valuesAfter(upDownCounter, (copy, value) => copy.add(value - 2), history);
        expect(values).toEqual([sum, sum, sum]);
      }),
      { numRuns: 40 },
    );
  });

  test("a set is the same everywhere", async () => {
    await fc.assert(
      fc.property(steps, (history) => {
        const change = (set: ReturnType<typeof observedRemoveSet>, value: number) =>
          value < 4 ? set.add(value) : set.remove(value - 4);
        const [first, ...others] = valuesAfter(observedRemoveSet, change, history).map((value) => sorted(value));
        for (const other of others) expect(other).toEqual(first);
      }),
      { numRuns: 40 },
    );
  });

  test("a text is the same everywhere", async () => {
    await fc.assert(
      fc.property(steps, (history) => {
        const change = (text: ReturnType<typeof replicatedText>, value: number) =>
          value < 4 ? text.insert(value, "ab") : text.remove(value - 4);
        const [first, ...others] = valuesAfter(replicatedText, change, history);
        for (const other of others) expect(other).toBe(first);
      }),
      { numRuns: 40 },
    );
  });
});

function sorted(value: unknown): unknown[] {
  return Array.isArray(value) ? value.toSorted() : [];
}

describe("a set", () => {
  test("keeps an element that was added again while another node removed it", () => {
    const [one, other] = [observedRemoveSet("n1"), observedRemoveSet("n2")];
    one.add("milk");
    other.merge(one.state());
    other.remove("milk");
    one.add("milk");
    one.merge(other.state());
    expect(one.value()).toEqual(["milk"]);
    one.remove("milk");
    expect(one.value()).toEqual([]);
    one.add("milk");
    expect(one.value()).toEqual(["milk"]);
  });
});

describe("a text", () => {
  test("keeps both changes of two authors who type at the same place, each in its order", () => {
    const [one, other] = [replicatedText("n1"), replicatedText("n2")];
    one.insert(0, "Hello!");
    other.merge(one.state());
    one.insert(5, " Ada");
    other.insert(5, " and welcome");
    one.merge(other.state());
    other.merge(one.state());
    expect(one.value()).toBe("Hello and welcome Ada!");
    expect(other.value()).toBe("Hello and welcome Ada!");
  });

  test("removes the letter that the author saw, wherever it is by now", () => {
    const [one, other] = [replicatedText("n1"), replicatedText("n2")];
    one.insert(0, "cat");
    other.merge(one.state());
    one.insert(0, "my ");
    other.remove(0);
    one.merge(other.state());
    expect(one.value()).toBe("my at");
  });
});

describe("what a simpler data type gets wrong", () => {
  /** Two copies that were in contact, then changed independently, and then exchange their states twice. */
  function valueAfterMerge<State, Changes>(
    create: (id: string) => Copy<State> & Changes,
    ...[before, atOne, atOther]: ((copy: Changes) => void)[]
  ): unknown {
    const [one, other] = [create("n1"), create("n2")];
    before?.(one);
    other.merge(structuredClone(one.state()));
    atOne?.(one);
    atOther?.(other);
    for (let round = 0; round < 2; round += 1) {
      other.merge(structuredClone(one.state()));
      one.merge(structuredClone(other.state()));
    }
    return one.value();
  }

  /** A copy with one value. */
  function simple<Value>(initial: Value, combine: (own: Value, received: Value) => Value) {
    return () => {
      let value = initial;
      return {
        change: (next: (value: Value) => Value) => {
          value = next(value);
        },
        value: () => value,
        state: () => value,
        merge: (other: Value) => {
          value = combine(value, other);
        },
      };
    };
  }

  test("a sum counts a state twice that arrives twice", () => {
    const sum = simple(0, (own, received) => own + received);
    expect(valueAfterMerge(sum, (copy) => copy.change((value) => value + 1))).toBeGreaterThan(1);
    expect(valueAfterMerge(growOnlyCounter, (copy) => copy.add(1))).toBe(1);
  });

  test("a maximum forgets each subtraction", () => {
    const maximum = simple(0, Math.max);
    const [plusTwo, minusOne] = [(value: number) => value + 2, (value: number) => value - 1];
    expect(
      valueAfterMerge(
        maximum,
        (copy) => copy.change(plusTwo),
        (copy) => copy.change(minusOne),
      ),
    ).toBe(2);
    expect(
      valueAfterMerge(
        upDownCounter,
        (copy) => copy.add(2),
        (copy) => copy.add(-1),
      ),
    ).toBe(1);
  });

  test("letters at a position land elsewhere when another author has typed before it", () => {
    const insertAt = (text: string, position: number, added: string) =>
      text.slice(0, position) + added + text.slice(position);
    // Each author's change as a position, applied to the text of the other one.
    expect(insertAt(insertAt("cat, dog", 0, "my "), 8, "s")).toBe("my cat, sdog");
    const merged = valueAfterMerge(
      replicatedText,
      (text) => text.insert(0, "cat, dog"),
      (text) => text.insert(0, "my "),
      (text) => text.insert(8, "s"),
    );
    expect(merged).toBe("my cat, dogs");
  });
});
