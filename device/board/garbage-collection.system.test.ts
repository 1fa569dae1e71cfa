import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";

/** Holds a state of 150 MB, and continues to write until the space for new objects has grown. */
const programWith = (memoryBytes: number) => `
  import { setImmediate as nextTurn } from "node:timers/promises";
  import { getHeapSpaceStatistics } from "node:v8";
  import { adaptGarbageCollection } from "./garbage-collection.ts";

  const megabytesForNew = () =>
    getHeapSpaceStatistics().find(({ space_name }) => space_name === "new_space").space_size / 2 ** 20;
  const state = [];
  const write = (place) => { state[place % 3_000] = JSON.parse(JSON.stringify("v".repeat(50_000))); };

  adaptGarbageCollection(${memoryBytes});
  for (let count = 0; count < 3_000; count += 1) write(count);
  console.log(megabytesForNew() < 8 ? "small" : "large");
  for (let count = 0; megabytesForNew() < 8; count += 1) {
    write(count);
    await nextTurn();
  }
  console.log("large");
  process.exit();
`;

test.each([
  [430e6, "small"],
  [900e6, "large"],
])(
  "given %d bytes of memory, then the space for new objects is %s at first, and large with a large state",
  async (memory, first) => {
    const options = ["--input-type=module", "--eval", programWith(memory)];
    const { stdout } = await promisify(execFile)(process.execPath, options, { cwd: import.meta.dirname });
    expect(stdout).toBe(`${first}\nlarge\n`);
  },
);

/** Allocates 2 GB of arrays, of which the latest 5 MB stay alive, and prints the largest size of the space for new objects. */
const busyProgram = `
  import { setImmediate as nextTurn } from "node:timers/promises";
  import { getHeapSpaceStatistics } from "node:v8";
  import { adaptGarbageCollection } from "./garbage-collection.ts";

  adaptGarbageCollection(4e9);
  const state = [];
  let mostBytes = 0;
  for (let count = 0; count < 40_000; count += 1) {
    state[count % 100] = new Array(6_000).fill(count);
    await nextTurn();
    const space = getHeapSpaceStatistics().find(({ space_name }) => space_name === "new_space");
    mostBytes = Math.max(mostBytes, space.space_used_size + space.space_available_size);
  }
  console.log(Math.round(mostBytes / 2 ** 20));
`;

test("given much memory and a small state, then the space for new objects grows to 16 MB under load, and no further", async () => {
  const options = ["--input-type=module", "--eval", busyProgram];
  const { stdout } = await promisify(execFile)(process.execPath, options, { cwd: import.meta.dirname });
  expect(stdout).toBe("16\n");
});
