/** Carries out a `cut`, `heal` or `partition` on a rack, with the cutters that a run would use. */

import { join } from "node:path";
import { BenchFailure } from "../../base/bench.ts";
import { type Shell, UserError } from "../../base/shell.ts";
import { personAt } from "../../bench/cutters/person.ts";
import type { CableEvent } from "../../bench/local/cabling.ts";
import { acceptedReply, NoBenchError } from "../../bench/local/control-client.ts";
import type { AcceptedReply, ControlRequest } from "../../bench/local/control-protocol.ts";
import { clientOfCopy } from "../../bench/running/client-copy.ts";
import type { Rack } from "../../bench/running/find-rack.ts";
import { RackCabling } from "../../bench/running/rack-cabling.ts";
import { type AskRack, findRackControl, openRackControl } from "../../bench/running/rack-control.ts";
import { startCleanly } from "../../bench/start-cleanly.ts";
import { realTime } from "../../bench/time.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { startBench } from "../real-time.ts";

/**
 * Calls `onReply` as soon as the request has taken effect. If no other command holds the rack's cutters, this one does, and
 * returns only when all cuts are healed: a cut lasts no longer than the process that renews it.
 *
 * @throws {UserError} if the request is invalid, the rack or a cutter fails, or a cable stays cut
 */
export async function requestOnRack(
  shell: Shell,
  rack: Rack,
  request: ControlRequest,
  onReply: (reply: AcceptedReply) => void,
): Promise<void> {
  const client = clientOfCopy(join(rack.folder, "keys"), rack.bench);
  if (client !== null) {
    throw new UserError(
      `Only the controller may cut or heal the cables of the rack ${rack.bench.name}, but its keys folder has only the key of ${client}. Ask the rack's owner.`,
    );
  }
  const ask = await findRackControl(rack.path);
  if (ask === null) await holdCutters(shell, rack, request, onReply);
  else onReply(await forward(shell, rack, ask, request));
}

async function forward({ err }: Shell, { bench }: Rack, ask: AskRack, request: ControlRequest): Promise<AcceptedReply> {
  if (bench.cutters.some(({ driver }) => driver === "hand") && err.isTerminal)
    err.write(`Another command has opened the rack ${bench.name}. It shows which cables to pull or plug in.\n`);
  try {
    return acceptedReply(await ask(request));
  } catch (error) {
    if (!(error instanceof NoBenchError)) throw error;
    throw new BenchFailure(`The command that had opened the rack ${bench.name} has just ended. Repeat this one.`);
  }
}

async function holdCutters(
  shell: Shell,
  { bench, benchFile, path }: Rack,
  request: ControlRequest,
  onReply: (reply: AcceptedReply) => void,
): Promise<void> {
  const { err } = shell;
  const interruption = shell.noteInterruption();
  const warn = (sentence: string): void => err.write(`${sentence}\n`);
  const person = personAt(process.stdin, { isTTY: err.isTerminal, write: err.write }, () => interruption.isRequested);
  const experiment = parseExperiment("duration: 1s", "defaults.yaml");
  const held = await startCleanly(async (atEnd, leftovers) => {
    const rack = await startBench({ kind: "rack", experiment, bench, benchFile }, person, shell);
    atEnd(async () => leftovers.push(...(await rack.close()).leftovers));
    const onEvent = (event: CableEvent): void => {
      if (event.kind === "healed" && request.do !== "heal") warn(`The cut of ${event.cable} has ended.`);
    };
    const cabling = new RackCabling({ rack, time: realTime, onEvent, warn });
    const control = await openRackControl(path, rack, cabling);
    atEnd(control.close);
    return { cabling, control };
  });
  const failures: string[] = [];
  try {
    if (interruption.isRequested) throw new BenchFailure("Interrupted.");
    onReply(acceptedReply(await held.control.ask(request)));
    if (!held.cabling.isIdle)
      warn(`This command holds the cutters of the rack ${bench.name} until the cuts end. Ctrl-C ends them now.`);
    await held.cabling.keepLeases(() => held.cabling.isIdle || interruption.isRequested);
  } finally {
    failures.push(...(await held.close()).leftovers);
    for (const sentence of failures) warn(sentence);
  }
  if (failures.length > 0) throw new BenchFailure(`The rack ${bench.name} is not whole.`);
}
