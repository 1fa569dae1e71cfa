/**
 * Doubts the failures that the guards of the user's servers and files can explain.
 *
 * No failure is safe from a refused connection. Without its database, a correct program may end, return errors, or fall back on data
 * in its memory, which a crash loses and its peers lack. Nothing shows whether a program needs a server, or only reports to it.
 */

import { listed } from "../../base/words.ts";
import type { Judged } from "../../check/workloads/calls.ts";
import { serviceAt } from "../programs/service-hosts.ts";
import type { RecordedRun } from "../run/result.ts";

const addressesShownMax = 4;

/** The same judgement, or `unknown` with the ways on. */
export function doubtGuards(judged: Judged, { refused = [], fileDoubt, backing }: RecordedRun): Judged {
  const doubt =
    refused.length === 0
      ? fileDoubt
      : `The cause may be that the nodes could not reach ${unnamed(refused)}. ${waysOn(refused, backing)}`;
  if (judged.verdict !== "invalid" || doubt === undefined) return judged;
  return { name: judged.name, verdict: "unknown", reason: `${judged.reason} ${doubt}`, calls: [] };
}

/** Names the refused addresses, unless a promise does. */
export function refusalCaveats({ refused = [], backing }: RecordedRun, promises: readonly Judged[]): readonly string[] {
  if (refused.length === 0 || promises.some(({ reason }) => reason.includes(unnamed(refused)))) return [];
  return [`The nodes could not reach ${unnamed(refused)}. ${waysOn(refused, backing)}`];
}

function unnamed(addresses: readonly string[]): string {
  const more = addresses.length - addressesShownMax;
  const shown = more > 0 ? [...addresses.slice(0, addressesShownMax), `${more} more`] : addresses;
  return `${listed(shown)}, which the command does not name`;
}

function waysOn(addresses: readonly string[], backing: RecordedRun["backing"]): string {
  const outside = backing?.outside ?? [];
  const onlyWay = outside.length === 0 ? "" : `Only ${listed(outside)} may lead to the servers of --outside. `;
  const service = addresses.map(serviceAt).find((each) => each !== undefined);
  return (
    `${onlyWay}If the program needs a server, add --with ${service ?? "redis, zookeeper or kafka"}, or name a database for tests with ` +
    "--outside VARIABLE and --before-each. If it only reports there, switch that off for the test."
  );
}
