/** Stands in for the processes of a finished run in virtual time, so that a witness can follow that run although it does not repeat. */

import type { Turn } from "../../../device/node/index.ts";
import type { Death } from "../../../sim/nodes/node-host.ts";
import { NodeFailure } from "./failures.ts";
import type { StartHost } from "./host-listener.ts";

/** How a turn has ended, and whether the node has answered `init` in it. */
export type RecordedTurn = { readonly outcome: Turn | Death; readonly isReady: boolean };

/** The same seed and the same outcomes give the same run. @param turns Those of all nodes, in order. */
export function startRecorded(turns: readonly RecordedTurn[]): StartHost {
  const rest = turns.values();
  return ({ id }, listener) => ({
    turn(_input, done) {
      const { value: turn } = rest.next();
      // As for a process, the driver looks at the run between any two turns.
      queueMicrotask(() => {
        if (turn === undefined) {
          listener.onFailure(new NodeFailure("The recorded run ends here."));
          return;
        }
        if (turn.isReady) listener.onReady(id);
        try {
          done(turn.outcome);
        } catch (error) {
          listener.onFailure(error instanceof Error ? error : new Error(String(error)));
        }
        listener.onAnswer();
      });
    },
    kill: () => undefined,
  });
}
