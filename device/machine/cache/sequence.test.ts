import { expect, test } from "vitest";
import { createRandom } from "../../random.ts";
import { Sequence } from "./sequence.ts";

test("a sequence that grows to three levels and shrinks again agrees with an array, and earlier versions stay", () => {
  const random = createRandom("sequence");
  const array: string[] = [];
  let sequence = new Sequence<string>();
  const versions: [Sequence<string>, string[]][] = [];
  for (let step = 0; step < 12_000; step += 1) {
    const start = random.pick([0, array.length, random.between(0, array.length + 1)]);
    const count = step < 10_000 ? Number(random.chance(1, 8)) : random.pick([0, 1, 2, 3, 100]);
    const added = random.chance(7, 8) ? String(step) : null;
    sequence = sequence.splice(start, count, added);
    array.splice(start, count, ...(added === null ? [] : [added]));
    if (step % 250 === 0) versions.push([sequence, [...array]]);
  }
  for (const [version, elements] of versions) {
    expect([version.size, version.textBytes, version.at(7)]).toEqual([
      elements.length,
      elements.join("").length,
      elements[7],
    ]);
    expect([...version.range(0, version.size)].join()).toBe(elements.join());
    expect([...version.range(1, version.size, true)].join()).toBe(elements.slice(1).reverse().join());
  }
});
