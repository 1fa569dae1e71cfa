/** Judges whether the fixed port of a server was the one for clients. It may be that of its metrics, if the other never opened. */

import { listed } from "../../base/words.ts";
import type { Call, Judged } from "../../check/workloads/calls.ts";
import type { RecordedRun } from "../run/result.ts";

/** Names the fixed ports that the clients have used, if there are any. */
export function fixedPortCaveats({ fixedPorts = [] }: RecordedRun): readonly string[] {
  const ports = [...new Set(fixedPorts.map(({ port }) => String(port)))];
  if (ports.length === 0) return [];
  return [`Where a server did not listen on PORT, the clients used its only HTTP port: ${listed(ports)}.`];
}

/** A promise counts as broken only if the answers show that they came from the service that the model describes. */
export function excuseIfWrongPort(
  judged: Judged,
  result: RecordedRun,
  judge: (calls: readonly Call[]) => Judged,
): Judged {
  const [caveat] = fixedPortCaveats(result);
  if (caveat === undefined || judged.verdict !== "invalid" || result.failure !== null) return judged;
  const statusOf = ({ answer }: Call): number => Number(answer?.["status"]);
  const answered = result.calls.filter(({ outcome }) => outcome === "ok");
  const successes = answered.filter((call) => statusOf(call) < 400);
  const hasSeveralStatuses = successes.length > 0 && new Set(answered.map(statusOf)).size > 1;
  if (hasSeveralStatuses || successes.some((call) => judge([call]).verdict === "valid")) return judged;
  const doubt =
    "No successful answer from there fits the model, so that port may serve something else, such as metrics. " +
    "For a verdict, let the server take the port for its clients from the environment variable PORT.";
  return { name: judged.name, verdict: "unknown", reason: `${judged.reason} ${caveat} ${doubt}`, calls: [] };
}
