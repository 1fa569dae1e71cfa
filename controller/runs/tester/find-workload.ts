/** Finds the workload of a test: a built-in one, or that of a model file. */

import { existsSync } from "node:fs";
import { basename, resolve } from "node:path";
import { isAsyncFunction, isGeneratorFunction } from "node:util/types";
import type { Body } from "../../../device/node/message.ts";
import { type Stream, UserError } from "../../base/shell.ts";
import { isPlain } from "../../check/own-model/data.ts";
import { ModelError } from "../../check/own-model/model.ts";
import { findNonJson } from "../../check/workloads/model-misfit.ts";
import type { WorkloadName } from "../../experiment/programs/workload-names.ts";
import { withHeapLimit } from "../../tester/plan/workloads/heap-limit.ts";
import { httpMessageOf } from "../../tester/plan/workloads/http-model.ts";
import { workloads } from "../../tester/plan/workloads/index.ts";
import {
  type ModelFile,
  modelWorkload,
  type RunUserCode,
  rehearse,
  speaksHttp,
} from "../../tester/plan/workloads/own-model.ts";
import { defaultDemands, type EndDemands, type Workload } from "../../tester/plan/workloads/workload.ts";
import { loadModel } from "../../tester/programs/modules/load-model.ts";
import { modelIn } from "../checker/model-exports.ts";
import { checkTimeoutMs, runModel } from "../checker/model-file.ts";

/** What the options or an experiment select. `model` is a path, and takes precedence. */
export type WorkloadChoice = { readonly workload: WorkloadName; readonly model?: string | undefined };

/** Shorter than the limit of a file with a function, within which the generator runs. */
const callMsMax = 5_000;
const timeoutMsMax = 60_000;
const recoveryMsRange = { min: 1_000, max: 3_600_000 } as const;

/** The name under which a run is stored. */
export function workloadNameOf({ workload, model }: WorkloadChoice): WorkloadName | "model" {
  return model === undefined ? workload : "model";
}

/** Runs the model file, if there is one. @throws {UserError} if that is at fault, as do the functions of its workload */
export async function findWorkload(
  { workload, model }: WorkloadChoice,
  { folder, err }: { readonly folder: string; readonly err: Pick<Stream, "write"> },
): Promise<Workload> {
  if (model === undefined) return workloads[workload];
  const path = resolve(folder, model);
  if (!existsSync(path)) throw new UserError(`There is no model file ${path}. Give the path of a .js or .ts file.`);
  const name = basename(path);
  const { exports: exported, confined } = await loadModel(path, name, (text) => err.write(text));
  const run: RunUserCode = (task, work) =>
    confined(() => (task === "check" ? runModel(name, checkTimeoutMs(), work) : runModel(name, callMsMax, work, task)));
  const plain = run("check", () => modelFileOf(exported));
  const isHttp = speaksHttp(plain, run);
  if (!isHttp && "readinessRequest" in exported) {
    throw new UserError(
      `${name}: readinessRequest is for HTTP servers. These nodes are ready when they answer "init". Remove it.`,
    );
  }
  const file = isHttp ? { ...plain, http: run("check", () => httpExportsOf(exported)) } : plain;
  rehearse(file, run);
  return modelWorkload(file, run);
}

function modelFileOf(exported: Readonly<Record<string, unknown>>): ModelFile {
  const model = withHeapLimit(modelIn(exported));
  const { generate, finalReads = () => [], mayWait, timeoutMs = 1_000 } = exported;
  requireFunction(generate, 'generate(random) { return { type: "get", key: random.between(0, 5) }; }');
  requireFunction(finalReads, 'finalReads(calls) { return [{ type: "get", key: 0 }]; }');
  if (mayWait !== undefined) requireFunction(mayWait, 'mayWait(request) { return request.type === "lock"; }');
  requireDuration("timeoutMs", timeoutMs, 1, timeoutMsMax);
  const nodesWithClients = choiceOf(exported["nodesWithClients"]);
  return { model, generate, finalReads, mayWait, nodesWithClients, timeoutMs, demands: demandsOf(exported) };
}

/** A list as a function. The workload checks the result, once it knows the nodes. */
function choiceOf(given: unknown): ModelFile["nodesWithClients"] {
  if (given === undefined) return undefined;
  if (typeof given !== "function") return () => given;
  requireFunction(given, "nodesWithClients(nodes) { return nodes.slice(0, 1); }");
  return given;
}

function demandsOf(exported: Readonly<Record<string, unknown>>): EndDemands {
  const { recoveryMs = defaultDemands.recoveryMs, mustRecover = true, mustAnswer = mustRecover } = exported;
  requireDuration("recoveryMs", recoveryMs, recoveryMsRange.min, recoveryMsRange.max);
  requireBoolean("mustRecover", mustRecover);
  requireBoolean("mustAnswer", mustAnswer);
  return { recoveryMs, mustRecover, mustAnswer };
}

function requireBoolean(name: string, value: unknown): asserts value is boolean {
  if (typeof value !== "boolean") throw new ModelError(`${name} must be true or false.`);
}

function requireDuration(name: string, value: unknown, min: number, max: number): asserts value is number {
  if (typeof value === "number" && Number.isInteger(value) && value >= min && value <= max) return;
  throw new ModelError(`${name} must be a whole number from ${min} to ${max}.`);
}

function httpExportsOf(exported: Readonly<Record<string, unknown>>): NonNullable<ModelFile["http"]> {
  const { outcomeOf, readinessRequest } = exported;
  if (outcomeOf !== undefined)
    requireFunction(outcomeOf, 'outcomeOf({ status }) { return status === 503 ? "fail" : undefined; }');
  return {
    outcomeOf,
    readinessRequest: readinessRequest === undefined ? undefined : readinessMessageOf(readinessRequest),
  };
}

function readinessMessageOf(request: unknown): Body {
  if (!isPlain(request) || findNonJson(request) !== undefined)
    throw new ModelError(
      'readinessRequest must be a request of JSON values, such as { method: "GET", path: "/health" }.',
    );
  const message = httpMessageOf(request);
  if (typeof message === "string") throw new ModelError(`readinessRequest has ${message}.`);
  return { ...message, isReadinessRequest: true };
}

function requireFunction(value: unknown, example: string): asserts value is (...given: unknown[]) => unknown {
  if (typeof value === "function" && !isAsyncFunction(value) && !isGeneratorFunction(value)) return;
  throw new ModelError(`Beside the model, export a plain function, without async or *:\n  export function ${example}`);
}
