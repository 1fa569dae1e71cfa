/** Power cuts while a board stores that it must not serve. */

import { type RackDirectory, second } from "./rack.ts";
import type { RackOperator } from "./rack-operator.ts";

/**
 * Starts a board among others that show its removal or its successor. Cuts its power ever later, and at last in the very step in
 * which it stops serving. From then on it must not serve, even when it starts alone. Takes it out afterwards.
 */
export function cutPowerAtExclusion(operator: RackOperator, directory: RackDirectory, invariant: string): void {
  const { rack, ledger } = operator;
  const { board } = directory;
  const isExcluded = (): boolean => {
    const { replacedBy, isRemoved = false } = board.replica?.waiting ?? {};
    return replacedBy !== undefined || isRemoved;
  };
  for (let durationUs = second / 1_000; !isExcluded(); durationUs = Math.ceil(1.3 * durationUs)) {
    if (durationUs > 5 * second) operator.fail({ invariant, detail: `${board.name} does not stop serving` });
    rack.insert(directory);
    const untilUs = rack.queue.nowUs + durationUs;
    rack.after(durationUs, () => undefined);
    while (!isExcluded() && rack.queue.nowUs < untilUs) rack.queue.step();
  }
  rack.cut([board.name], Infinity);
  rack.insert(directory);
  rack.runFor(second / 10);
  if (operator.findServing().includes(directory)) ledger.report(invariant, directory, "it serves after a power cut");
  rack.takeOut(board.name);
  rack.heal();
}
