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
    const options = ["--import", "tsx", "--input-type=module", "--eval", programWith(memory)];
    const { stdout } = await promisify(execFile)(process.execPath, options, { cwd: import.meta.dirname });
    expect(stdout).toBe(`${first}\nlarge\n`);
  },
);
