/** The process of the kernel's guard. It starts a node's command as its child, and answers the calls that the kernel holds. */

import { spawn } from "node:child_process";
import type { GuardRules } from "../../../../device/program/protocol/guard.ts";
import { endWith } from "../process/wrapper.ts";
import { CallJudge } from "./call-judge.ts";
import { SocketCalls } from "./seccomp.ts";

const [file = "", ...args] = process.argv.slice(2);
const { ADRIFT_NODE_OPTIONS: NODE_OPTIONS, ...others } = process.env;
const { ADRIFT_GUARD = "", ADRIFT_RUN = "", ADRIFT_OUTPUT } = others;
const rules: GuardRules = JSON.parse(ADRIFT_GUARD);

const calls = new SocketCalls();
const judge = new CallJudge(rules, `ADRIFT_RUN=${ADRIFT_RUN}`, calls);
const stdio = [0, 1, 2, ...(ADRIFT_OUTPUT === undefined ? [] : [Number(ADRIFT_OUTPUT)])];
const program = spawn(file, args, { env: { ...others, NODE_OPTIONS }, stdio });
endWith(program);
if (program.pid !== undefined) for (const call of calls.during(program.pid)) calls.answer(call, judge.judge(call));
