/** Runs a trial with processes or with a program in this process, and returns what it recorded. */

import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Program } from "../../../device/node/index.ts";
import { isReport } from "../../../device/node/raft-reports.ts";
import { hostOf } from "../../../sim/nodes/node-host.ts";
import type { TrialResult } from "../../workload/trial-result.ts";
import { LogFile } from "../local/log-file.ts";
import type { Warden } from "../local/warden.ts";
import { type StartHost, TrialDriver, type Watcher } from "./drive.ts";
import { messageIds } from "./message-ids.ts";
import { parseMessage } from "./parse-message.ts";
import { initiator, ProcessHost } from "./process-host.ts";
import { type ProgramCommand, ProgramProcess } from "./program-process.ts";
import { silence } from "./trial.ts";
import { NodeFailure, OutsideWorld, type TrialSettings } from "./trial-types.ts";

/** What runs on every node: a command, or a program that was loaded into this process. */
export type NodeProgram =
  | { readonly kind: "command"; readonly command: ProgramCommand; readonly keepsTurns: boolean }
  | { readonly kind: "module"; readonly program: Program };

/** The dependencies of a trial. */
export type TrialTools = {
  readonly warden: Warden;
  /** Where each node's standard error goes: `n0.log` and so on. */
  readonly logFolder: string;
  readonly watcher: Watcher;
  /** Called with each line of standard error. */
  readonly onErrorLine?: ((node: string, line: string) => void) | undefined;
};

/** Loaded into Node.js programs, so that they keep virtual time. */
const preload = fileURLToPath(new URL("../../../device/program/preload.cjs", import.meta.url));

/** Runs a trial. @throws {OutsideWorld} if a program cannot keep virtual time */
export function runTrial(settings: TrialSettings, program: NodeProgram, tools: TrialTools): Promise<TrialResult> {
  return recordTrial(new TrialDriver(settings, startHostOf(program, tools), tools.watcher, program.kind === "module"));
}

/** Runs a trial to its end. An error of the program is part of the result. */
export async function recordTrial(driver: TrialDriver): Promise<TrialResult> {
  let failure: NodeFailure | null = null;
  try {
    await driver.run();
  } catch (error) {
    if (!(error instanceof NodeFailure)) throw error;
    failure = error;
  }
  return { ...driver.trial.result(failure), interrupted: driver.interrupted, lagUs: driver.lagUs };
}

function startHostOf(program: NodeProgram, { warden, logFolder, onErrorLine }: TrialTools): StartHost {
  if (program.kind === "module") return startInProcess(program.program);
  const { keepsTurns } = program;
  const command = keepsTurns ? inVirtualTime(program.command) : program.command;
  const idsByNode = new Map<string, () => number>();
  const savedByNode = new Map<string, string>();
  return (start, listener) => {
    const nextMessageId = idsByNode.get(start.id) ?? messageIds(start.id, start.ids);
    idsByNode.set(start.id, nextMessageId);
    const log = new LogFile(join(logFolder, `${start.id}.log`));
    const onSave = (state: string) => savedByNode.set(start.id, state);
    const tools = { log, warden, nextMessageId, onErrorLine, onSave };
    return new ProcessHost(
      { ...start, saved: savedByNode.get(start.id) ?? start.saved },
      command,
      keepsTurns,
      tools,
      listener,
    );
  };
}

/** Starts nodes in this process. They need no `init`, and so are ready at once. */
export function startInProcess(program: Program): StartHost {
  const startProgram = hostOf(program);
  return (start, listener) => {
    const host = startProgram(start);
    queueMicrotask(() => listener.onReady(start.id));
    return host;
  };
}

/** The command with an environment in which Node.js programs keep virtual time. */
export function inVirtualTime(command: ProgramCommand): ProgramCommand {
  const { NODE_OPTIONS: options = "" } = command.environment;
  const require = `--require ${JSON.stringify(preload)}`;
  return { ...command, environment: { ...command.environment, NODE_OPTIONS: `${options} ${require}`.trim() } };
}

const startMsMax = 30_000;
/** The time for a second start, if the first has used up its own. */
const restartMsMin = 5_000;

/**
 * Starts a program, to find out whether it acts in turns, and so can run in virtual time.
 *
 * @throws {NodeFailure} if it does not start, or does not answer `init`; {OutsideWorld} if it needs real time
 */
export async function findWhetherItKeepsTurns(
  command: ProgramCommand,
  nodes: readonly string[],
  tools: TrialTools,
): Promise<boolean> {
  const startedMs = performance.now();
  try {
    return await probe(command, nodes, tools, { offersTurns: true, timeoutMs: startMsMax });
  } catch (error) {
    if (!(error instanceof NodeFailure)) throw error;
    // A strict parser rejects the fields that offer turns, which Maelstrom does not send.
    const timeoutMs = Math.max(restartMsMin, startedMs + startMsMax - performance.now());
    await probe(command, nodes, tools, { offersTurns: false, timeoutMs });
    throw new OutsideWorld(`the program fails if "init" offers turns, which virtual time needs`);
  }
}

/** Sends `init` to the first node, and returns whether it accepts turns. */
async function probe(
  command: ProgramCommand,
  nodes: readonly string[],
  { warden, logFolder }: TrialTools,
  { offersTurns, timeoutMs }: { readonly offersTurns: boolean; readonly timeoutMs: number },
): Promise<boolean> {
  const [node = ""] = nodes;
  const log = new LogFile(join(logFolder, "start.log"));
  const environment = offersTurns ? { ...inVirtualTime(command).environment, ADRIFT_SEED: "0" } : command.environment;
  const trial: { process: ProgramProcess | null; deadline?: NodeJS.Timeout } = { process: null };
  try {
    return await new Promise<boolean>((resolve, reject) => {
      let hasTurns = false;
      const onLine = (line: string) => {
        const message = parseMessage(node, line, command);
        if (message instanceof NodeFailure) {
          reject(message);
          return;
        }
        const { dest, body } = message;
        if (dest === "bench" && !isReport(message) && body.type !== "save") hasTurns = true;
        if (typeof body["obstacle"] === "string") reject(new OutsideWorld(body["obstacle"]));
        if (body.type === "turn") resolve(true);
        else if (dest === initiator && !hasTurns && body["turns"] !== true) resolve(false);
      };
      trial.process = new ProgramProcess(node, { ...command, environment }, log, warden, { onLine, onFailure: reject });
      trial.deadline = setTimeout(() => reject(new NodeFailure(silence(node, "init"))), timeoutMs);
      const body = { type: "init", msg_id: 1, node_id: node, node_ids: nodes };
      const init = { src: initiator, dest: node, body, id: 0 };
      const offer = { ...init, body: { ...body, turns: true, seed: "0", saved: null }, at: 0 };
      trial.process.send(JSON.stringify(offersTurns ? offer : init));
    });
  } finally {
    clearTimeout(trial.deadline);
    trial.process?.kill();
  }
}
