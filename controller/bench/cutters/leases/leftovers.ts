/** Lists and heals what earlier runs left cut, for `adrift heal` and `adrift doctor`. */

import { messageOf } from "../../../../device/errors.ts";
import { adrift } from "../../../base/invocation.ts";
import type { Person } from "../cutter-context.ts";
import { retry } from "../deadline.ts";
import { describeTarget, findAbandoned, readLedger } from "./ledger.ts";
import { cablePulledByHand, healEntry } from "./ledger-heal.ts";

/** A cut whose process has died, or a ledger file that cannot be read. */
export type LeftoverCut = {
  /** For people: `the cable pi-3 of the bench rack`, or the path of a damaged file. */
  readonly what: string;
  /** Why it is left, and what to do now. */
  readonly advice: string;
};

/** Lists the cuts that dead processes left, and the damaged files of the ledger. */
export async function leftoverCuts(ledgerFolder: string): Promise<readonly LeftoverCut[]> {
  const files = await readLedger(ledgerFolder);
  const left = await findAbandoned(files);
  return [
    ...left.map(({ entry }) => ({
      what: describeTarget(entry),
      advice: `A run was killed before it could heal it. "${adrift} heal" does it now.`,
    })),
    ...files.flatMap((file) => (file.entry === null ? [damaged(file.path, file.reason)] : [])),
  ];
}

/**
 * Heals the cuts that dead processes left.
 *
 * @param log receives a sentence for each cut that was healed
 * @param person plugs in the cables that were pulled by hand
 * @returns what is still cut
 */
export async function healLeftovers(
  ledgerFolder: string,
  log: (sentence: string) => void,
  person: Person,
): Promise<readonly LeftoverCut[]> {
  const files = await readLedger(ledgerFolder);
  const left: LeftoverCut[] = files.flatMap((file) => (file.entry === null ? [damaged(file.path, file.reason)] : []));
  for (const record of await findAbandoned(files)) {
    const what = describeTarget(record.entry);
    const retryMs = cablePulledByHand(record.entry) === null ? healRetryMs : 0;
    try {
      await retry(() => healEntry(ledgerFolder, record, { person }), retryMs);
      log(`An earlier run left ${what} cut: healed.`);
    } catch (error) {
      left.push({ what, advice: messageOf(error) });
    }
  }
  return left;
}

/** How long a failed heal by a device is retried. A person is asked once. */
const healRetryMs = 3_000;

function damaged(path: string, reason: string): LeftoverCut {
  return {
    what: `the cut recorded in ${path}`,
    advice: `This file cannot be read: ${reason}. Start the bench once, which heals all its cables, then remove this file.`,
  };
}
