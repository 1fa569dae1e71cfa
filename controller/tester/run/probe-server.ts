/** Starts an HTTP server once before its runs, to find out whether it can run in virtual time. */

import { join } from "node:path";
import type { UncheckedLine } from "../../../device/program/protocol/lines.ts";
import { LogFile } from "../../bench/local/log-file.ts";
import { clientNodesOf, type RunSettings } from "../plan/settings.ts";
import { inVirtualTime, type ProgramCommand, withSimulatedNetwork } from "../programs/command.ts";
import { NodeFailure, obstacleIn } from "../programs/failures.ts";
import { isListening, localAddresses } from "../programs/local-ports.ts";
import { parseMessage } from "../programs/process/parse-message.ts";
import { Supervisor } from "../programs/process/supervisor.ts";
import { forStart, lateServer } from "../programs/process/time-limit.ts";
import { DataDirectories } from "../world/disk/data-directories.ts";
import type { ProbeTools } from "./execute.ts";

const pollEveryMs = 50;

/**
 * Returns `true` at the first line of the preload, and `false` if a real port opens instead.
 *
 * @throws {NodeFailure} if neither happens; {OutsideWorld} if its version of Node needs real time
 */
export async function findWhetherServerKeepsTurns(
  command: ProgramCommand,
  settings: Pick<RunSettings, "bench" | "workload" | "backing">,
  { cleanup, logFolder, guards }: ProbeTools,
): Promise<boolean> {
  const addresses = await localAddresses(settings.bench.boards.map(({ name }) => name));
  const [node = ""] = clientNodesOf(settings);
  const port = addresses.find(({ name }) => name === node)?.port ?? 0;
  const simulated = withSimulatedNetwork(inVirtualTime(command, settings), node, addresses);
  const directories = new DataDirectories(cleanup);
  const probed = directories.commandFor(node, {
    ...simulated,
    environment: { ...simulated.environment, ADRIFT_PROBE: "1" },
  });
  const log = new LogFile(join(logFolder, "start.log"));
  let keepsTurns = false;
  let stop: () => void = () => undefined;
  try {
    keepsTurns = await new Promise<boolean>((resolve, onFailure) => {
      const onLine = (line: string) => {
        const message = parseMessage(node, line, probed);
        const notice: UncheckedLine = message instanceof NodeFailure ? {} : (message.body as UncheckedLine);
        // Only a run can judge other obstacles: here, the peers have real addresses.
        const obstacle = notice.isOfRuntime === true ? obstacleIn(notice) : null;
        if (obstacle === null) resolve(true);
        else onFailure(obstacle);
      };
      const server = new Supervisor(node, guards.commandFor(probed), log, cleanup, { onLine, onFailure });
      const polls = setInterval(async () => (await isListening(port)) && resolve(false), pollEveryMs);
      server.setLimit(forStart, (overrun) => lateServer(node, overrun));
      stop = () => {
        clearInterval(polls);
        server.kill();
      };
    });
    return keepsTurns;
  } finally {
    stop();
    directories.finishProbe(keepsTurns);
  }
}
