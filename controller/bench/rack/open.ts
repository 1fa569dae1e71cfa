/** Opens a rack for an experiment: it connects to the running boards, and opens the cutters. */

import { messageOf } from "../../../device/errors.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { benchCommand } from "../../base/advice.ts";
import type { ExperimentBench } from "../../base/bench.ts";
import { BenchFailure } from "../../base/bench.ts";
import { listed } from "../../base/words.ts";
import { rackSites } from "../agents/sites.ts";
import { CableDetector } from "../cable-detector.ts";
import { rackAccess } from "../cluster/access.ts";
import type { ClusterObserver } from "../cluster/observer.ts";
import { openBrokerCutter } from "../cutters/broker.ts";
import { rackHosts } from "../cutters/hosts/command-host.ts";
import { openCutters } from "../cutters/leases/cutters.ts";
import { type BenchSettings, connectCluster, createRealBench } from "../real-bench.ts";
import { startCleanly } from "../start-cleanly.ts";
import { realTime } from "../time.ts";
import { BrokerWatch } from "./broker-watch.ts";
import { RackBypasses } from "./bypasses.ts";
import { RackMachines } from "./machines.ts";
import { rackAddresses, requireProtocols } from "./ports.ts";
import { Readiness } from "./readiness.ts";
import { RunKeys } from "./run-keys.ts";
import { addVoterAdvice, RunMembers } from "./run-members.ts";
import { uncutCables } from "./uncut.ts";

/** Connects to the boards, and opens the cutters, which heals all cables. @throws {BenchFailure} with what to do */
export function openBench(settings: Omit<BenchSettings, "raft">): Promise<ExperimentBench> {
  const { bench, folder, person, run, log } = settings;
  requireProtocols(bench, settings.protocols);
  const access = rackAccess(bench, folder);
  return startCleanly(async (atEnd, leftovers) => {
    const readiness = new Readiness(settings, realTime);
    const connect = () => connectCluster(bench, access, atEnd, realTime.nowUs);
    const cluster = await readiness.connect(connect).catch((error: unknown) => {
      const why = messageOf(error);
      throw new BenchFailure(
        `The rack ${bench.name} does not answer: ${why} "${benchCommand("doctor")}" looks for the reason.`,
      );
    });
    await cluster.awaitBoards();
    await readiness.awaitBoot(cluster);
    await cluster.giveTimeToAll();
    const brokers = new BrokerWatch(bench, realTime.nowUs);
    cluster.watchBrokers((broker, isUp) => brokers.changed(broker, isUp));
    const detector = new CableDetector(bench);
    const stopObserving = detector.observe(cluster);
    atEnd(async () => stopObserving());

    const { hostOf, close: closeHosts } = rackHosts(bench, folder);
    atEnd(closeHosts);
    const bypasses = new RackBypasses({ ...settings, hostOf, boards: cluster.boards, detector, time: realTime });
    const keys = new RunKeys(run, cluster);
    atEnd(() => keys.clear());
    const members = new RunMembers(cluster);
    atEnd(async () => leftovers.push(...(await members.restore())));
    const context = { bench, folder, hostOf, person, circuitSeen: detector.circuitSeen, virtual: uncutCables() };
    const openBrokers = () => Promise.resolve(openBrokerCutter({ bench, ...access }));
    const cutters = await openCutters({ bench, log, context: { ...context, openBrokers } });
    atEnd(async () => leftovers.push(...(await cutters.close()).leftovers));
    const machines = new RackMachines(bench, hostOf, cutters);
    const observed = { cluster, detector, stateOf: detector.stateOf };
    atEnd(async () => leftovers.push(...(await machines.startAll())));
    await undoEarlierRuns(bench, cluster, machines, log);
    if (settings.bootWithinUs !== undefined) await readiness.awaitConnections(cluster);
    // systemd restarts a board that dies, and its flight recorder has the event.
    const real = createRealBench({
      kind: "rack",
      bench,
      machines,
      cables: cutters,
      ...observed,
      brokersBeside: null,
      addressesFor: async (protocol) => rackAddresses(bench, protocol),
      keys: access.keys,
      deaths: [],
    });
    return {
      ...real,
      async carryOut(action) {
        const isEnd = action.kind === "heal" || action.kind === "start" || action.kind === "resume";
        members.note(action);
        if (!isEnd) brokers.note(action);
        const refusal = await real.carryOut(action);
        if ((action.kind === "cut" || action.kind === "heal") && real.pulledByHand.includes(action.cable)) {
          // A lost carrier ends the request to pull, and Enter can end the one to plug in.
          const bypass = await bypasses.confirm(action.cable);
          if (bypass !== null) throw new BenchFailure(bypass);
          if (action.kind === "heal") await readiness.awaitConnections(cluster);
        }
        if (isEnd) brokers.note(action);
        return refusal;
      },
      bypasses,
      openSites: (agent) => rackSites(bench, folder, access, agent),
      brokerOutages: () => brokers.outages,
      connectClient: (name, workload) => keys.connectClient(name, workload),
      place: (board, moment) => cluster.place(board, moment),
      watchLinks: (onLink) => cutters.watchLinks(onLink),
    };
  });
}

/** Starts boards that were left stopped, and reports those that do not vote. A user may have removed them on purpose. */
async function undoEarlierRuns(
  { boards }: Bench,
  cluster: ClusterObserver,
  machines: RackMachines,
  log: BenchSettings["log"],
): Promise<void> {
  const away = cluster.boards.rows().filter(({ presence }) => presence === "offline");
  await Promise.all(
    away.map(async ({ board }) => {
      if (await machines.startIfStopped(board)) log(`${board} was stopped at the start: started.`);
    }),
  );
  const { voters } = cluster.view([]);
  const others = boards.map(({ name }) => name).filter((name) => !voters.includes(name));
  if (others.length === 0) return;
  log(
    `The cluster has no vote for ${listed(others)}, so it tolerates fewer faults than the experiment may expect. ${addVoterAdvice}`,
  );
}
