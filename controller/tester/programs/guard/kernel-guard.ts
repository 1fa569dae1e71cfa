/** The kernel's guard keeps the connections and the writes of any program within the test. Only Linux has it. */

import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, writeFileSync } from "node:fs";
import { builtinModules } from "node:module";
import { devNull, tmpdir } from "node:os";
import { join } from "node:path";
import type { GuardRules } from "../../../../device/program/protocol/guard.ts";
import { bundle, ownModule } from "../../../base/child/bundle.ts";
import type { CleanupProcess } from "../../../base/child/cleanup-process.ts";
import type { ProgramCommand } from "../command.ts";

/** All that starts a program under the kernel's guard. */
export type KernelGuard = {
  readonly node: string;
  readonly file: string;
  readonly rules: GuardRules;
  /** The same for all nodes of a run, which may reach each other. */
  readonly run: string;
};

/** Succeeds only if the guard can read the address, find the server among its own processes, and let the call go on. */
const trial = `
const net = require("node:net");
net.createServer(() => process.exit(0)).listen("\\0" + process.env.ADRIFT_RUN, () => net.connect("\\0" + process.env.ADRIFT_RUN));`;

/** By the cleanup process of their test, which removes them. */
const files = new WeakMap<CleanupProcess, Promise<string | null>>();

/** The file of the guard's program; `null` if this system does not let it work. */
export function findKernelGuard(cleanup: CleanupProcess): Promise<string | null> {
  const file = files.get(cleanup) ?? prepare(cleanup);
  files.set(cleanup, file);
  return file;
}

/** The command as a child of the guard. */
export function underKernelGuard(command: ProgramCommand, { node, file, rules, run }: KernelGuard): ProgramCommand {
  // Node's own variables are for the program. They may name a preload, or make the guard write a file.
  const variables = Object.entries(command.environment);
  const isOfNode = ([name]: [string, unknown]): boolean => name.startsWith("NODE_");
  const others = Object.fromEntries(variables.filter((variable) => !isOfNode(variable)));
  const ADRIFT_NODE_VARIABLES = JSON.stringify(Object.fromEntries(variables.filter(isOfNode)));
  return {
    ...command,
    file: node,
    args: ["--no-warnings", file, command.file, ...command.args],
    environment: { ...others, ADRIFT_NODE_VARIABLES, ADRIFT_GUARD: JSON.stringify(rules), ADRIFT_RUN: run },
    wrappers: (command.wrappers ?? 0) + 1,
    isUnderGuard: true,
  };
}

async function prepare(cleanup: CleanupProcess): Promise<string | null> {
  if (process.platform !== "linux" || !builtinModules.includes("node:ffi")) return null;
  const folder = mkdtempSync(join(tmpdir(), "adrift-guard-"));
  cleanup.remove(folder);
  const file = join(folder, "guard.cjs");
  const entryPoints = [ownModule("./guard-main", import.meta.url)];
  writeFileSync(file, await bundle({ entryPoints, format: "cjs", banner: {} }));
  return (await works(file)) ? file : null;
}

/** Old kernels lack a part of it, and containers or WSL may forbid one. */
function works(file: string): Promise<boolean> {
  const rules: GuardRules = {
    kernelGuard: "on",
    journal: devNull,
    ownAddresses: [],
    ports: [],
    redirects: {},
    servers: [],
  };
  const plain = { file: process.execPath, args: ["-e", trial], folder: "/", environment: {} };
  const { args, environment: env } = underKernelGuard(plain, { node: plain.file, file, rules, run: randomUUID() });
  return new Promise((resolve) => execFile(plain.file, args, { env }, (error) => resolve(error === null)));
}
