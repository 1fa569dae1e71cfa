/** The benches on which the user plays: one for each number of boards. */

import { type Bench, parseBench } from "../../hardware/bench.ts";

const boardsMax = 7;

/** `boards-1` to `boards-7`. Their broker can withhold messages, so they can split in any way. */
export function sandboxBenches(): readonly Bench[] {
  return Array.from({ length: boardsMax }, (_, at) => {
    const name = `boards-${at + 1}`;
    const text = `{ name: ${name}, timing: lan, boards: ${at + 1}, cutters: [{ name: brokers, driver: broker }], cutter: virtual }`;
    return parseBench(text, `${name}.yaml`);
  });
}
