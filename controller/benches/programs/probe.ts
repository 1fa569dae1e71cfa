/** Starts a program once before its trials, to find out whether it acts in turns, and so can run in virtual time. */

import { join } from "node:path";
import { isReport } from "../../../device/node/raft-reports.ts";
import { LogFile } from "../local/log-file.ts";
import { parseMessage } from "./parse-message.ts";
import { initiator } from "./process-host.ts";
import { type ProgramCommand, ProgramProcess } from "./program-process.ts";
import { inVirtualTime, type TrialTools } from "./run-trial.ts";
import { type Allowance, forStart, lateStart, lateTurn } from "./time-limit.ts";
import { EndlessTurn, NodeFailure, OutsideWorld, Runaway } from "./trial-types.ts";

/** For a second start, if the first has used up its own time. */
const forSecondStart: Allowance = { computing: 5, working: 5, waiting: 5 };

/** @throws {NodeFailure} if it does not start, or does not answer `init`; {OutsideWorld} if it needs real time */
export async function findWhetherItKeepsTurns(
  command: ProgramCommand,
  nodes: readonly string[],
  tools: TrialTools,
): Promise<boolean> {
  try {
    return await probe(command, nodes, tools, { offersTurns: true, allowance: forStart });
  } catch (error) {
    if (!(error instanceof NodeFailure) || error instanceof EndlessTurn) throw error;
    // A strict parser rejects the fields that offer turns, which Maelstrom does not send.
    const isLate = error instanceof Runaway;
    await probe(command, nodes, tools, { offersTurns: false, allowance: isLate ? forSecondStart : forStart }).catch(
      (second: unknown) => Promise.reject(isLate && second instanceof Runaway ? error : second),
    );
    throw new OutsideWorld(`the program fails if "init" offers turns, which virtual time needs`);
  }
}

/** Sends `init` to the first node, and returns whether it accepts turns. */
async function probe(
  command: ProgramCommand,
  nodes: readonly string[],
  { warden, logFolder }: TrialTools,
  { offersTurns, allowance }: { readonly offersTurns: boolean; readonly allowance: Allowance },
): Promise<boolean> {
  const [node = ""] = nodes;
  const log = new LogFile(join(logFolder, "start.log"));
  const environment = offersTurns ? { ...inVirtualTime(command).environment, ADRIFT_SEED: "0" } : command.environment;
  const trial: { process: ProgramProcess | null } = { process: null };
  try {
    return await new Promise<boolean>((resolve, reject) => {
      let hasTurns = false;
      let hasAnswered = false;
      const onLine = (line: string) => {
        const message = parseMessage(node, line, command);
        if (message instanceof NodeFailure) {
          reject(message);
          return;
        }
        const { dest, body } = message;
        hasAnswered ||= dest === initiator;
        if (dest === "bench" && !isReport(message) && body.type !== "save") hasTurns = true;
        if (typeof body["obstacle"] === "string") reject(new OutsideWorld(body["obstacle"]));
        if (body.type === "turn") resolve(true);
        else if (dest === initiator && !hasTurns && body["turns"] !== true) resolve(false);
      };
      trial.process = new ProgramProcess(node, { ...command, environment }, log, warden, { onLine, onFailure: reject });
      trial.process.setLimit(allowance, (overrun) =>
        hasAnswered ? lateTurn({ node, isFirst: true, message: null }, overrun) : lateStart(node, overrun),
      );
      const body = { type: "init", msg_id: 1, node_id: node, node_ids: nodes };
      const init = { src: initiator, dest: node, body, id: 0 };
      const offer = { ...init, body: { ...body, turns: true, seed: "0", saved: null }, at: 0 };
      trial.process.send(JSON.stringify(offersTurns ? offer : init));
    });
  } finally {
    trial.process?.kill();
  }
}
