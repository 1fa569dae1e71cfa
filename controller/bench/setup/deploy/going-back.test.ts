import { expect, test } from "vitest";
import { formatsOf, whyNotGoBack } from "./going-back.ts";

const first = "adrift-boot";
const second = `${first} zookeeper`;
const third = `${second} cache-leader-`;
const labelled = `// adrift-label-max 3\n${third}`;

test.each([
  [first, second, 1, null],
  [third, third, 1, null],
  [third, labelled, 1, null],
  [labelled, second, 1, null],
  [labelled, third, 1, null],
  [labelled, third, 3, /has format 3/],
  [labelled, labelled, 4, /has format 4/],
  [third, second, 1, /would drop the data of the cache/],
  [labelled, first, 1, /would drop the tree/],
])("from %j to %j with the label %i: %s", (from, to, label, reason) => {
  expect(whyNotGoBack(formatsOf(to), formatsOf(from), label)).toEqual(reason && expect.stringMatching(reason));
});
