/**
 * Decides whether the nodes of a test in real time reach each other through forwarders.
 *
 * With forwarders, each node has other addresses for its peers. That breaks a correct program that identifies nodes by their
 * addresses, or derives further ports from them. So a failure with forwarders counts only if they cannot be its cause.
 */

import { plannedKinds } from "./plan/faults/nemesis.ts";
import type { TestSettings } from "./plan/settings.ts";
import { voiding } from "./programs/doubt.ts";
import { forwardedAddresses, localAddresses } from "./programs/local-ports.ts";
import type { ReportedRun } from "./report/figures.ts";
import type { RealSetup } from "./run/real-network.ts";
import { withDoubts } from "./run/result.ts";
import { applyDoubts } from "./verdict/doubts.ts";
import { isBetweenNodes } from "./verdict/fault-reach.ts";
import type { JudgedRun } from "./verdict/judge.ts";

/** The addresses of a test's nodes. */
export type Peers = Pick<RealSetup, "addresses" | "whyDirect">;

/** What executes a test. */
export type PeerTrials = {
  runAll(peers: Peers): Promise<ReportedRun>;
  /** Runs one seed without faults, and without a trace in the logs. */
  runCalm(peers: Peers, seed: number): Promise<JudgedRun>;
};

/** Each ordered pair takes a port. */
const nodesMax = 16;

const advice = "Identify nodes by ADRIFT_NODE, and use the addresses in ADRIFT_PEERS only to connect";

/** Executes a test, with forwarders between its nodes if it has faults for them and the program works with them. */
export async function runWithPeers(settings: TestSettings, { runAll, runCalm }: PeerTrials): Promise<ReportedRun> {
  const nodes = settings.bench.boards.map(({ name }) => name);
  const runDirect = async (whyDirect?: string) => runAll({ addresses: await localAddresses(nodes), whyDirect });
  if (nodes.length === 1 || !plannedKinds(settings).some(isBetweenNodes)) return runDirect();
  if (nodes.length > nodesMax) return runDirect(`only up to ${nodesMax} nodes get forwarders to each other. Use fewer`);
  const peers = { addresses: await forwardedAddresses(nodes), whyDirect: undefined };
  const first = await runAll(peers);
  const { forwardedPeers, interrupted } = first.result;
  const failure = failureIn(first.judged);
  if (failure === undefined || forwardedPeers === undefined || interrupted) return first;
  if (failureIn(await runCalm(peers, first.seed)) !== undefined)
    return runDirect(`with forwarders between the nodes, the program fails even without faults. ${advice}`);
  if (forwardedPeers.advertiser === null || first.judged.verdict !== "invalid") return first;
  // The addresses may matter only after a fault, as when a node that has restarted introduces itself.
  const doubt = `${forwardedPeers.advertiser} sends addresses to its peers, but each node has other ones, those of its forwarders. ${advice}`;
  const direct = await runDirect(doubt);
  if (direct.judged.verdict === "invalid") return direct;
  const result = withDoubts(direct.result, voiding(`${failure} That may be no bug: ${doubt}.`));
  return { ...direct, result, judged: { ...direct.judged, verdict: "unknown", promises: applyDoubts([], result) } };
}

/** The reason of the first promise that is not kept. Faults that did not count are no failure of the program. */
function failureIn({ promises }: JudgedRun): string | undefined {
  return promises.find(({ name, verdict }) => verdict !== "valid" && name !== "faults")?.reason;
}
