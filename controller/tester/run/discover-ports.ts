/**
 * Finds the ports that the nodes choose themselves. A test needs them only when a server ignores `PORT`, or a node uses a port of
 * `localhost` that it has not opened. Nothing is stored: a replay that needs them finds the same ones.
 */

import { isDeepStrictEqual } from "node:util";
import type { RunSettings } from "../plan/settings.ts";
import { UnknownPorts } from "../programs/failures.ts";
import { fixedPortsIn, type KnownPorts } from "../world/sockets/node-ports.ts";
import { withoutFaults } from "./calm-run.ts";
import { type CommandProgram, executeRun, type RunTools } from "./execute.ts";
import { restoreLogs } from "./node-logs.ts";
import { startUsMax } from "./run.ts";
import { hasServers } from "./run-sockets.ts";

type Settings = Omit<RunSettings, "seed" | "isRealTime">;
/** `reset` is called before each run. */
type DiscoveryTools = RunTools & { reset(): Promise<void> };

/** Does the work. If one of its runs needs the ports, discovers them and begins again. */
export async function withPorts<Result>(
  program: CommandProgram,
  settings: Settings,
  tools: DiscoveryTools,
  work: (program: CommandProgram) => Promise<Result>,
): Promise<Result> {
  try {
    return await work(program);
  } catch (error) {
    if (!(error instanceof UnknownPorts)) throw error;
    return work({ ...program, ports: await discoverPorts(program, settings, tools) });
  }
}

/**
 * Lets the nodes run without requests and faults, for as long as a start may take. A node may open its port only after it has
 * reached another, so a round in which one has failed or has not become ready is repeated with the ports found so far.
 */
async function discoverPorts(program: CommandProgram, settings: Settings, tools: DiscoveryTools): Promise<KnownPorts> {
  const idle = { ...withoutFaults({ ...settings, isRealTime: false }), durationUs: startUsMax, requestsPerSecond: 0 };
  const { cleanup, logFolder } = tools;
  const watcher = { onProgress: () => undefined, isInterrupted: tools.watcher.isInterrupted };
  let known: KnownPorts = { opened: [], fixed: [] };
  for (let round = 0; round <= settings.bench.boards.length; round += 1) {
    const tentative: CommandProgram = { ...program, ports: { ...known, isTentative: true } };
    await tools.reset();
    const result = await executeRun(idle, tentative, { cleanup, logFolder, watcher });
    const { nodes, events, beganAtUs, openedPorts: opened = [] } = result;
    const found = { opened, fixed: hasServers(idle) ? fixedPortsIn(opened) : [] };
    const areReady = beganAtUs !== null || found.fixed.length === nodes.length;
    const isLast = (areReady && events.every(({ kind }) => kind !== "fails")) || isDeepStrictEqual(found, known);
    known = found;
    if (isLast) break;
  }
  restoreLogs(logFolder, []);
  return known;
}
