/** The process of the kernel's guard. It starts a node's command as its child, and answers the calls that the kernel holds. */

import { spawn } from "node:child_process";
import { closeSync, constants as fileConstants, writeSync } from "node:fs";
import { constants } from "node:os";
import type { GuardNote, GuardRules } from "../../../../device/program/protocol/guard.ts";
import { endWith } from "../process/wrapper.ts";
import { findUsersFile, isOptionalLock } from "./file-judge.ts";
import { CallFilter, type HeldCall, openUnheld } from "./seccomp.ts";
import { SocketJudge } from "./socket-judge.ts";
import { fileCalls, socketCalls } from "./system-calls.ts";

const { O_APPEND, O_CREAT, O_WRONLY } = fileConstants;

const [file = "", ...args] = process.argv.slice(2);
const { ADRIFT_NODE_VARIABLES = "{}", ...others } = process.env;
const { ADRIFT_GUARD = "", ADRIFT_RUN = "", ADRIFT_OUTPUT } = others;
const rules: GuardRules = JSON.parse(ADRIFT_GUARD);
const recorded = new Set<string>();

const filter = new CallFilter({ ...socketCalls, ...(rules.files && fileCalls) });
const sockets = new SocketJudge(rules, `ADRIFT_RUN=${ADRIFT_RUN}`, filter, record);
const stdio = [0, 1, 2, ...(ADRIFT_OUTPUT === undefined ? [] : [Number(ADRIFT_OUTPUT)])];
const program = spawn(file, args, { env: { ...others, ...JSON.parse(ADRIFT_NODE_VARIABLES) }, stdio });
endWith(program);
if (program.pid !== undefined) for (const call of filter.during(program.pid)) filter.answer(call, judge(call));

/** Returns an `errno`, or 0 if the call may go on. */
function judge(call: HeldCall): number {
  try {
    if (rules.files === undefined || call.name in socketCalls) return sockets.judge(call);
    const changed = findUsersFile(call, rules.files);
    if (changed === undefined || !filter.isHeld(call)) return 0;
    if (isOptionalLock(call, changed)) return constants.errno.EACCES;
    // A program that catches the error would go on without its data.
    record({ changed });
    return process.exit(1);
  } catch {
    // A process that has changed its user, for example, hides its memory.
    if (filter.isHeld(call)) record({ refused: "an address or a file that Adrift could not read" });
    return constants.errno.EACCES;
  }
}

function record(note: GuardNote): void {
  const line = `${JSON.stringify(note)}\n`;
  if (recorded.has(line)) return;
  recorded.add(line);
  const journal = openUnheld(rules.journal, O_WRONLY | O_APPEND | O_CREAT);
  writeSync(journal, line);
  closeSync(journal);
}
