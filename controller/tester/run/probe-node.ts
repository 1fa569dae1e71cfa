/** Starts a program once before its runs, to find out whether it acts in turns, and so can run in virtual time. */

import { join } from "node:path";
import { isReport } from "../../../device/node/raft-reports.ts";
import { messagesPerTurnMax } from "../../../device/node/turns.ts";
import type { UncheckedLine } from "../../../device/program/protocol/lines.ts";
import { count } from "../../base/words.ts";
import { LogFile } from "../../bench/local/log-file.ts";
import type { RunSettings } from "../plan/settings.ts";
import { namedAddresses } from "../programs/addresses.ts";
import { inRealTime, inVirtualTime, type ProgramCommand, withSimulatedNetwork } from "../programs/command.ts";
import { EndlessTurn, NodeFailure, OutsideWorld, obstacleIn, Runaway } from "../programs/failures.ts";
import { initiator } from "../programs/process/host.ts";
import { parseMessage } from "../programs/process/parse-message.ts";
import { Supervisor } from "../programs/process/supervisor.ts";
import { type Allowance, forStart, lateStart, lateTurn } from "../programs/process/time-limit.ts";
import { DataDirectories } from "../world/disk/data-directories.ts";
import type { ProbeTools } from "./execute.ts";

/** For a second start, if the first has used up its own time. */
const forSecondStart: Allowance = { computing: 5, working: 5, waiting: 5 };

/** How long the probe follows a start that takes virtual time. */
const startMsMax = 2_000;

type ProbeSettings = Pick<RunSettings, "bench" | "backing">;

/** The failure of a start; `isRefusal` if the offer of turns may be its cause. */
type Failed = { readonly failure: NodeFailure; readonly isRefusal: boolean };

/** @throws {NodeFailure} if it does not start, or does not answer `init`; {OutsideWorld} if it needs real time */
export async function findWhetherItKeepsTurns(
  command: ProgramCommand,
  settings: ProbeSettings,
  tools: ProbeTools,
): Promise<boolean> {
  const first = await probe(command, settings, tools, { offersTurns: true, allowance: forStart });
  if (typeof first === "boolean") return first;
  if (!first.isRefusal) throw first.failure;
  // A strict parser rejects the fields that offer turns, which Maelstrom does not send.
  const isLate = first.failure instanceof Runaway;
  const second = await probe(command, settings, tools, {
    offersTurns: false,
    allowance: isLate ? forSecondStart : forStart,
  });
  if (typeof second === "boolean")
    throw new OutsideWorld(`the program fails if "init" offers turns, which virtual time needs`);
  throw isLate && second.failure instanceof Runaway ? first.failure : second.failure;
}

/** Sends `init` to the first node, and returns whether it accepts turns. */
async function probe(
  command: ProgramCommand,
  settings: ProbeSettings,
  { cleanup, logFolder, guards }: ProbeTools,
  { offersTurns, allowance }: { readonly offersTurns: boolean; readonly allowance: Allowance },
): Promise<boolean | Failed> {
  const nodes = settings.bench.boards.map(({ name }) => name);
  const [node = ""] = nodes;
  const start = { node, isFirst: true, message: null };
  const log = new LogFile(join(logFolder, "start.log"));
  const environment = offersTurns
    ? {
        ...withSimulatedNetwork(inVirtualTime(command, settings), node, namedAddresses(nodes)).environment,
        ADRIFT_SEED: "0",
        ADRIFT_PROBE: "1",
      }
    : inRealTime(command).environment;
  const directories = new DataDirectories(cleanup);
  const probed = directories.commandFor(node, { ...command, environment });
  const started: { process: Supervisor | null } = { process: null };
  let outcome: boolean | Failed = false;
  try {
    outcome = await new Promise<boolean | Failed>((resolve, reject) => {
      let hasTurns = false;
      let hasAccepted = false;
      let hasAnswered = false;
      let lines = 0;
      const onTurn = (wakeMs: unknown) => {
        if (hasAnswered || typeof wakeMs !== "number" || wakeMs > startMsMax) resolve(true);
        else
          started.process?.send(
            JSON.stringify({ src: "bench", dest: node, body: { type: "wake" }, at: Math.ceil(wakeMs) }),
          );
      };
      const onFailure = (failure: NodeFailure) =>
        resolve({ failure, isRefusal: !hasAccepted && !(failure instanceof EndlessTurn) });
      const onLine = (line: string) => {
        lines += 1;
        const message =
          lines > messagesPerTurnMax
            ? new EndlessTurn(start, `it has printed ${count(messagesPerTurnMax, "message")}`)
            : parseMessage(node, line, command);
        if (message instanceof NodeFailure) {
          onFailure(message);
          return;
        }
        const { dest, body } = message;
        hasAnswered ||= dest === initiator;
        if (dest === initiator && body["turns"] === true) hasAccepted = true;
        if (dest === "bench" && !isReport(message) && body.type !== "save" && body.type !== "caveat") hasTurns = true;
        const notice = body as UncheckedLine;
        const obstacle = obstacleIn(notice);
        if (obstacle !== null) reject(obstacle);
        if (notice.type === "turn") onTurn(notice.wake);
        else if (dest === initiator && !hasTurns && !hasAccepted) resolve(false);
      };
      started.process = new Supervisor(node, guards.commandFor(probed), log, cleanup, { onLine, onFailure });
      started.process.setLimit(allowance, (overrun) =>
        hasAccepted ? lateTurn(start, overrun) : lateStart(node, overrun),
      );
      const body = { type: "init", msg_id: 1, node_id: node, node_ids: nodes };
      const init = { src: initiator, dest: node, body, id: 0 };
      const offer = { ...init, body: { ...body, turns: true, seed: "0", saved: null }, at: 0 };
      started.process.send(JSON.stringify(offersTurns ? offer : init));
    });
    return outcome;
  } finally {
    started.process?.kill();
    directories.finishProbe(outcome === true);
  }
}
