/**
 * The recovery that a run requires of a real bench once all faults have ended: every client gets an answer, and all voters
 * reach the same log. The simulator requires the same.
 */

import { agreementWithinUs, serviceWithinUs } from "../../sim/checks/liveness.ts";
import type { LivenessFailure } from "../../sim/checks/violation.ts";
import type { ServiceClient } from "../../sim/services/client.ts";
import type { ExperimentBench } from "../base/bench.ts";
import { type BoardStatuses, createAgreement, describe } from "./cluster/agreement.ts";
import { type Time, waitUntil } from "./time.ts";

/** The bench and its clients. */
export type RecoverySettings = {
  readonly bench: ExperimentBench;
  readonly clients: readonly ServiceClient[];
  readonly time: Time;
  /** Whether the user wants the run to end now. The check then ends without a failure. */
  readonly isInterrupted: () => boolean;
};

/** Checks service with clients that work, then stops them and checks agreement. */
export async function checkRecovery(settings: RecoverySettings): Promise<LivenessFailure | null> {
  const { clients, time, isInterrupted } = settings;
  const answered = clients.map((client) => client.answered);
  for (const client of clients) client.hurry?.();
  const waiting = (): readonly ServiceClient[] =>
    clients.filter((client, place) => client.answered === answered[place]);
  const isServed = await waitUntil(() => isInterrupted() || waiting().length === 0, serviceWithinUs, time);
  const unserved = waiting().map((client) => client.name);
  for (const client of clients) client.stopWork();
  if (!isServed) {
    return {
      demand: "every client is served",
      withinUs: serviceWithinUs,
      detail: `${unserved.join(", ")} got no answer; ${describe(await settings.bench.statuses())}`,
    };
  }
  return checkAgreement(settings);
}

async function checkAgreement({
  bench,
  clients,
  time,
  isInterrupted,
}: RecoverySettings): Promise<LivenessFailure | null> {
  let statuses: BoardStatuses = new Map();
  const isAgreed = createAgreement();
  const agree = async (): Promise<boolean> => {
    if (isInterrupted()) return true;
    if (!clients.every((client) => client.isQuiet)) return false;
    statuses = await bench.statuses();
    return isAgreed(statuses);
  };
  if (await waitUntil(agree, agreementWithinUs, time)) return null;
  return {
    demand: "all boards that vote come to the same log",
    withinUs: agreementWithinUs,
    detail: describe(statuses),
  };
}
