/** What an operation costs the boards. They count their own payloads, since a subscriber would slow them down. */

import { connect } from "../../device/mqtt/client.ts";
import { askStatus } from "../bench/cluster/questions.ts";
import type { LocalBench } from "../bench/local/local-bench.ts";
import { processorMs } from "./load/load-share.ts";

/** The payloads between boards with their bytes, and the processor time of boards and brokers. `null`: unknown. */
export type Cost = Readonly<Record<"payloads" | "bytes" | "processorUs", number | null>>;

/** Computes each field of a cost. */
export function costFrom(compute: (field: keyof Cost) => number | null): Cost {
  return { payloads: compute("payloads"), bytes: compute("bytes"), processorUs: compute("processorUs") };
}

/** Runs a round, and adds the cost of each of its operations. A peer has no `local` bench, and gets no cost. */
export async function withCost<Round>(
  local: LocalBench | undefined,
  run: () => Promise<Round>,
  operationsIn: (round: Round) => number,
): Promise<Round & { readonly cost: Cost | null }> {
  if (local === undefined) return { ...(await run()), cost: null };
  const { bench, brokers, machines } = local;
  const client = await connect({ cluster: bench.cluster, brokers: brokers.map(({ url }) => url) });

  async function total(): Promise<Cost> {
    const statuses = await Promise.all(bench.boards.map(({ name }) => askStatus(client, name)));
    const timesUs = [...machines.boards, ...machines.brokers].map(
      ({ pid }) => 1_000 * (processorMs(pid) ?? Number.NaN),
    );
    return costFrom((field) => {
      const parts = field === "processorUs" ? timesUs : statuses.map((status) => status?.sent?.[field] ?? Number.NaN);
      return parts.some(Number.isNaN) ? null : parts.reduce((sum, part) => sum + part, 0);
    });
  }

  try {
    const [before, round, after] = [await total(), await run(), await total()];
    const cost = costFrom((field) => {
      const [from, to] = [before[field], after[field]];
      return from === null || to === null ? null : (to - from) / operationsIn(round);
    });
    return { ...round, cost };
  } finally {
    await client.close();
  }
}
