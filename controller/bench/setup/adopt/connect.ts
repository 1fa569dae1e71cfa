/** Connects an adoption to its cluster, as the controller. */

import { join } from "node:path";
import type { Bench } from "../../../../hardware/bench.ts";
import { patient, slowAdvice } from "../../../base/patience.ts";
import { listed } from "../../../base/words.ts";
import { rackBrokers } from "../../cluster/access.ts";
import type { Change } from "../members/change.ts";
import { withChange } from "../members/connect.ts";

const answerMsMax = 10_000;
const progressMsMax = 120_000;
/** A board that has started answers within seconds. */
const idleMsMax = 30_000;
const quietMs = 4_000;

/**
 * Connects for the time of `work`, with the keys in `folder`. The change that `work` gets names no boards yet.
 *
 * @throws {BenchFailure} if no broker answers
 */
export async function withCluster<Result>(
  { bench, folder, log }: { readonly bench: Bench; readonly folder: string; readonly log: Change["log"] },
  work: (change: Change) => Promise<Result>,
): Promise<Result> {
  const target = {
    cluster: bench.cluster,
    brokers: rackBrokers(bench, true),
    boards: bench.boards.map(({ name }) => name),
    keys: join(folder, "keys"),
    // The plan has its own steps for the boards' settings.
    rack: null,
  };
  const options = { broker: [], timeout: patient(answerMsMax), slowAdvice: slowAdvice() };
  const limits = { waitMs: patient(progressMsMax), idleMs: patient(idleMsMax) };
  const places = listed(target.brokers.map(({ url }) => new URL(url).host));
  const notice = setTimeout(log, quietMs, `waiting for a connection to the brokers at ${places}`);
  try {
    return await withChange(target, options, { action: "add", boards: [], log, ...limits }, (change) => {
      clearTimeout(notice);
      return work(change);
    });
  } finally {
    clearTimeout(notice);
  }
}
