/** Reads a stored run of any kind and any release. */

import { existsSync, lstatSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { z } from "zod";
import { readTextFile } from "../../device/board/text-file.ts";
import { errorCode, messageOf } from "../../device/errors.ts";
import { isObject } from "../../device/json.ts";
import { parseExact } from "../../device/node/exact-json.ts";
import type { Schedule } from "../../sim/hostile/steps.ts";
import type { TextFile } from "../base/built-in.ts";
import { orElse } from "../base/file-system.ts";
import { adrift } from "../base/invocation.ts";
import { UserError } from "../base/shell.ts";
import type { RealRecord, RunRecord } from "../experiment/run-result.ts";
import { latestName, runFiles } from "./run-files.ts";
import { labels, recordSchema, scheduleSchema, type TestRunRecord } from "./schemas.ts";

type Recorded = Readonly<Record<"path" | "history" | "events" | "verdict", string>>;

/** A run of an experiment with Adrift's own boards. */
export type StoredExperiment<Record extends RunRecord = RunRecord> = Recorded & {
  readonly kind: "experiment";
  readonly record: Record;
  readonly bench: TextFile;
  readonly experiment: TextFile;
};

/** A test run of a learner's nodes or of servers. */
export type StoredTestRun = Recorded & {
  readonly kind: "program";
  readonly record: TestRunRecord;
  readonly bench: TextFile | null;
  readonly experiment: TextFile | null;
};

/** A schedule of the core alone. */
export type StoredSchedule = Extract<z.infer<typeof recordSchema>, { kind: "schedule" }> & {
  readonly path: string;
  readonly schedule: Schedule;
  readonly transcript: string;
};

/**
 * Reads a stored run.
 *
 * @param given A folder, or `latest`.
 * @param base The base for relative paths. Its `runs/` contains `latest`.
 * @throws {UserError} if there is no run, or a file is missing or invalid.
 */
export function readRunFolder(given: string, base: string): StoredExperiment | StoredTestRun | StoredSchedule {
  const path = findRunFolder(given, base);
  const record = readRecord(path);
  const read = (file: keyof typeof runFiles) => readFrom(path, runFiles[file]);
  if (record.kind === "schedule") {
    const schedule = readJson(path, runFiles.schedule, scheduleSchema);
    return { ...record, path, schedule, transcript: read("transcript") };
  }
  // The readers of the verdict parse it in different ways, and none of them knows its file.
  readObject(path, runFiles.verdict);
  const recorded = { path, history: read("history"), events: read("events"), verdict: read("verdict") };
  const input = (file: "bench" | "experiment", name: string): TextFile => ({ name, text: read(file), isStored: true });
  if (record.kind === "program") {
    const ifAny = (file: "bench" | "experiment", name = join(path, runFiles[file])) =>
      existsSync(name) ? input(file, name) : null;
    return { ...recorded, kind: "program", record, bench: ifAny("bench"), experiment: ifAny("experiment") };
  }
  const inputs = { bench: input("bench", record.benchFile), experiment: input("experiment", record.experimentFile) };
  const whole: object = { ...(record.kind !== "simulated" && noOutcome), ...record };
  return { ...recorded, ...inputs, kind: "experiment", record: whole as RunRecord };
}

/** Reads only `run.json`. @throws {UserError} */
export function readRecord(path: string): z.infer<typeof recordSchema> {
  const [record, file] = [readObject(path, runFiles.record), join(path, runFiles.record)];
  if (!labels.some((label) => label === record["format"]))
    throw rejection(
      file,
      `has the format ${JSON.stringify(record["format"])}, not ${labels.slice(0, -1).join(", ")} or ${labels.at(-1)}`,
    );
  // The oldest records have no kind.
  return checked({ kind: "simulated", ...record }, recordSchema, file);
}

/** Reads another JSON file of a run. @throws {UserError} */
export function readJson<Value>(path: string, file: string, schema: z.ZodType<Value>): Value {
  return checked(readObject(path, file), schema, join(path, file));
}

function readObject(path: string, file: string) {
  const text = readFrom(path, file);
  const json: unknown = orElse(() => JSON.parse(text), undefined);
  if (isObject(json)) return json;
  throw rejection(join(path, file), json === undefined ? "is not JSON" : "is not an object");
}

function checked<Value>(json: { readonly kind?: unknown }, schema: z.ZodType<Value>, file: string): Value {
  const { success, data, error } = schema.safeParse(json);
  if (success) return data;
  const field = error.issues[0]?.path.join(".");
  throw rejection(
    file,
    field === "kind" ? `has the unknown kind ${JSON.stringify(json.kind)}` : `is invalid: it has no valid ${field}`,
  );
}

function rejection(file: string, why: string): UserError {
  return new UserError(`${file} ${why}. Was it changed, or written by another version of Adrift?`);
}

/** The path of a run's folder, given as for `readRunFolder`. @throws {UserError} if there is none */
export function findRunFolder(given: string, base: string): string {
  if (given === "") throw new UserError(`The name of the run is empty. ${whatToGive}`);
  const runs = join(base, "runs");
  const path = given === latestName ? latestIn(runs) : resolve(base, given);
  if (existsSync(path)) return path;
  if (given !== latestName) throw new UserError(`There is no folder ${path}. ${whatToGive}`);
  const wasDeleted = lstatSync(join(runs, latestName), { throwIfNoEntry: false }) !== undefined;
  throw new UserError(
    wasDeleted
      ? `The latest run in ${runs} was deleted. Give the folder of another one.`
      : `There is no run in ${runs} yet: begin with "${adrift} demo".`,
  );
}

function latestIn(runs: string): string {
  const latest = join(runs, latestName);
  try {
    return join(runs, readFileSync(latest, "utf8").trim());
  } catch {
    // A link to a folder cannot be read as a file.
    return latest;
  }
}

/** The longest string that Node can hold. */
const recordsBytesMax = 512 << 20;

/** The text of a file of a run. @throws {UserError} if it cannot be read */
export function readFrom(path: string, file: string): string {
  try {
    if (file.endsWith(".yaml")) return readTextFile(join(path, file));
    // Git on Windows may have changed the line ends.
    return readTextFile(join(path, file), recordsBytesMax).replaceAll("\r\n", "\n");
  } catch (error) {
    throw new UserError(`${path} is not the folder of a complete run: ${whyNot(file, error)}. ${whatToGive}`, {
      cause: error,
    });
  }
}

/** Parses a file of a stored run. The lines are not validated. @throws {UserError} if a line is not JSON */
export function parseLines<Line>(kept: Recorded, file: "history" | "events" | "logs"): readonly Line[] {
  const text = file === "logs" ? readLogs(kept.path) : kept[file];
  const lines = text.split("\n").filter((line) => line !== "");
  return lines.map((line, at) => {
    try {
      return parseExact(line) as Line;
    } catch {
      throw new UserError(`${join(kept.path, runFiles[file])}, line ${at + 1}, is not JSON. Was the file changed?`);
    }
  });
}

/** A run without log lines has no such file, and neither has one of an earlier release. */
function readLogs(path: string): string {
  return existsSync(join(path, runFiles.logs)) ? readFrom(path, runFiles.logs) : "";
}

const whatToGive = "Give a folder under runs/, or latest.";

function whyNot(file: string, error: unknown): string {
  if (["ENOENT", "ENOTDIR"].includes(errorCode(error))) return `it has no ${file}`;
  return `its ${file} cannot be read (${messageOf(error)})`;
}

/** The initial outcome of a real-time run. Also the default for old records, which have none. */
export const noOutcome = {
  violation: null,
  liveness: null,
  elections: 0,
  faults: {},
  deaths: [],
  lateUsMax: 0,
} satisfies Partial<RealRecord>;
