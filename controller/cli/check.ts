/** `adrift check`: the verdict on history files, ours and Jepsen's. */

import { createReadStream, existsSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import type { Json } from "../../device/json.ts";
import { thousandsDoubtOfValue } from "../../device/spelling/thousands.ts";
import { commandText } from "../base/command-text.ts";
import { unreadable } from "../base/named-files.ts";
import { painter } from "../base/paint.ts";
import { createProgressBar, type ProgressBar } from "../base/progress.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../base/shell.ts";
import { count, grouped, isFileName, seconds } from "../base/words.ts";
import type { AnyVerdict, Question } from "../check/any-verdict.ts";
import { NotationError, parseValue } from "../check/jepsen/notation.ts";
import type { SearchProgress } from "../check/linearizability/budget.ts";
import { fifoQueueName } from "../check/queue/model.ts";
import type { JunitSuite } from "../experiment/report/junit.ts";
import { explanationLines, outcomesText, verdictWord, wrapped } from "../experiment/report/text.ts";
import { Checker, type FileQuestion } from "../runs/checker/checker.ts";
import { JunitFile } from "../runs/junit-file.ts";
import { runFiles } from "../runs/run-files.ts";
import { statusOf } from "./status.ts";

/** The options of `adrift check`. */
export type CheckCommandOptions = Omit<FileQuestion, "initialValue" | "timeLimitMs"> & {
  /** In seconds. */
  readonly timeLimit: number;
  readonly initialValue?: string;
  readonly json?: true;
  readonly junit?: string;
};

/** The operations of a larger history would not fit Node's heap. */
const historyBytesMax = 4 * 2 ** 30;

/** Prints the verdict on the history in each file; `-` is standard input. */
export async function check(shell: Shell, files: readonly string[], options: CheckCommandOptions): Promise<ExitStatus> {
  const { json, junit: junitPath, initialValue, timeLimit, ...rest } = options;
  const junit = JunitFile.open(shell.folder, junitPath);
  if (options.linearizable && options.model !== "set-full")
    throw new UserError("--linearizable needs --model set-full.");
  const question = {
    ...rest,
    timeLimitMs: Math.round(timeLimit * 1_000),
    ...(initialValue !== undefined && { initialValue: initialValueOf(initialValue) }),
  };
  await requireAnswerable(shell, question);
  if (files.indexOf("-") !== files.lastIndexOf("-"))
    throw new UserError("Standard input can be read once: give one -.");
  const checker = new Checker((text) => shell.err.write(text));
  try {
    const [only = ""] = files;
    if (files.length > 1) return await checkSeveral(shell, checker, files, question, { isJson: json === true, junit });
    const verdict = await verdictOn(shell, checker, only, question);
    shell.out.write(json === true ? `${JSON.stringify(verdict, null, 2)}\n` : textOf(verdict, question, shell.out));
    junit?.add(suiteOf(only, verdict, question));
    junit?.write();
    return statusOf(verdict.verdict);
  } finally {
    checker.end();
  }
}

function initialValueOf(text: string): Json {
  const refuse = (problem: string): UserError => new UserError(`${commandText(["--initial-value", text])}: ${problem}`);
  const doubt = thousandsDoubtOfValue(text);
  if (doubt !== null) throw refuse(doubt);
  try {
    return parseValue(text);
  } catch (error) {
    if (!(error instanceof NotationError)) throw error;
    throw refuse("It must be one value in JSON or EDN, such as 0, nil, [1 2] or a quoted string.");
  }
}

/** Refuses a model or a consistency model before any file is read. */
async function requireAnswerable(shell: Shell, question: Question): Promise<void> {
  const { model, consistencyModels, initialValue } = question;
  const path = modelPathOf(shell, question);
  if (path !== undefined && !existsSync(path)) throw new UserError(`--model: there is no file ${path}.`);
  if (path !== undefined || model === fifoQueueName) {
    if (consistencyModels === undefined && initialValue === undefined) return;
    throw new UserError(
      "This model has its own initial state, and is checked for linearizability. Leave out --initial-value and --consistency-models.",
    );
  }
  if (model === undefined && consistencyModels === undefined) return;
  // The models are slow to load, and otherwise only the checker's process needs them.
  const { ChoiceError, modelNamed, requireConsistencyModels } = await import("../check/jepsen/choice.ts");
  const { models } = await import("../check/jepsen/models.ts");
  try {
    requireConsistencyModels(model === undefined ? models : [modelNamed(model)], consistencyModels);
  } catch (error) {
    throw error instanceof ChoiceError ? new UserError(error.message) : error;
  }
}

function modelPathOf(shell: Shell, { model = "" }: Question): string | undefined {
  return isFileName(model) ? resolve(shell.folder, model) : undefined;
}

/** One line for each file. A file that is refused does not stop the others. */
async function checkSeveral(
  shell: Shell,
  checker: Checker,
  files: readonly string[],
  question: Question,
  { isJson, junit }: { readonly isJson: boolean; readonly junit: JunitFile | null },
): Promise<ExitStatus> {
  const paint = painter(shell.out.isColoured);
  const width = files.reduce((widest, { length }) => Math.max(widest, length), 0);
  const documents: object[] = [];
  const statuses = new Set<ExitStatus>();
  for (const file of files) {
    const result = await verdictOn(shell, checker, file, question).catch((error: unknown) => {
      if (error instanceof UserError) return { verdict: null, error: error.message };
      throw error;
    });
    statuses.add(result.verdict === null ? exitStatus.usage : statusOf(result.verdict));
    junit?.add(
      result.verdict === null
        ? { name: file, verdict: "unknown", cases: [], output: result.error }
        : suiteOf(file, result, question),
    );
    if (isJson) documents.push({ file, ...result });
    else if (result.verdict === null)
      shell.out.write(`${paint("red", "ERROR")}    ${file.padEnd(width)}  ${result.error}\n`);
    else {
      const word = verdictWord(result.verdict, paint) + (result.verdict === "valid" ? "  " : "");
      const stop = result.checks.length === 0 ? "" : ".";
      const notes = result.notes.length === 0 ? "" : `${stop} ${result.notes.join(" ")}`;
      shell.out.write(`${word}  ${file.padEnd(width)}  ${summaryOf(result, question)}${notes}\n`);
    }
  }
  junit?.write();
  if (isJson) shell.out.write(`${JSON.stringify(documents, null, 2)}\n`);
  return (
    [exitStatus.usage, exitStatus.failed, exitStatus.unknown].find((each) => statuses.has(each)) ?? exitStatus.done
  );
}

async function verdictOn(shell: Shell, checker: Checker, given: string, question: Question): Promise<AnyVerdict> {
  if (given === "") throw new UserError("The name of the history is empty: give a file, or - for standard input.");
  const name = given === "-" ? "standard input" : basename(given);
  const tooLarge = new UserError(
    `${name}: it is larger than ${historyBytesMax / 2 ** 30} GiB, the limit for a history. Split it by keys, or record a shorter one.`,
  );
  const reading = createProgressBar(shell.err, "reading");
  const checking = createProgressBar(shell.err, "checking");
  let ticker: NodeJS.Timeout | undefined;

  async function* pieces(source: AsyncIterable<Uint8Array>, sizeBytes: number): AsyncGenerator<Uint8Array> {
    let readBytes = 0;
    for await (const piece of source) {
      readBytes += piece.length;
      if (readBytes > historyBytesMax) throw tooLarge;
      // A pipe has the size 0.
      reading.show(sizeBytes === 0 ? null : readBytes / sizeBytes, `${grouped(readBytes / 1_000_000)} MB`);
      yield piece;
    }
    const startedMs = performance.now();
    ticker = setInterval(() => showSearch(checking, checker.progress, performance.now() - startedMs), 100);
  }

  try {
    const job = { name, question, folder: shell.folder, modelPath: modelPathOf(shell, question) };
    if (given === "-") return await checker.check(job, pieces(shell.input, 0));
    const path = resolve(shell.folder, given);
    const { size } = statSync(path);
    if (size > historyBytesMax) throw tooLarge;
    const isStored = name === runFiles.history && existsSync(join(dirname(path), runFiles.record));
    return await checker.check({ ...job, run: isStored ? dirname(path) : undefined }, pieces(bytesOf(path), size));
  } catch (error) {
    throw error instanceof Error && "syscall" in error ? unreadable(given, error) : error;
  } finally {
    clearInterval(ticker);
    reading.clear();
    checking.clear();
  }
}

function showSearch(bar: ProgressBar, progress: SearchProgress | null, elapsedMs: number): void {
  const { keys = 1, keysDone = 0, shareOfKey = 0 } = progress ?? {};
  const ofKeys = keys > 1 ? `${grouped(keysDone)} of ${grouped(keys)} keys, ` : "";
  bar.show(progress === null ? null : (keysDone + shareOfKey) / keys, `${ofKeys}${Math.round(elapsedMs / 1_000)} s`);
}

/** Opens the file only when its first piece is needed, so that an error of opening has a receiver. */
async function* bytesOf(path: string): AsyncGenerator<Uint8Array> {
  yield* createReadStream(path, { highWaterMark: 1 << 18 });
}

/** `3 operations of 2 processes on 1 key: 3 ok`, and the model. */
function summaryOf({ checks, reason, statistics, model }: AnyVerdict, question: Question): string {
  if (checks.length === 0) return reason;
  const keys = statistics.keys === 0 ? "" : ` on ${count(statistics.keys, "key")}`;
  const choice = model === null ? "" : `; model ${model}${question.model === undefined ? " (inferred)" : ""}`;
  return (
    `${count(statistics.operations, "operation")} of ${count(statistics.processes, "process", "processes")}${keys}: ` +
    `${outcomesText(statistics)}${choice}`
  );
}

function suiteOf(name: string, verdict: AnyVerdict, question: Question): Omit<JunitSuite, "seconds"> {
  const output = textOf(verdict, question, { columns: 120, isColoured: false });
  const className = [name, question.model ?? [], question.consistencyModels ?? []].flat().join(" ");
  return { name, className, verdict: verdict.verdict, cases: verdict.checks, output };
}

function textOf(verdict: AnyVerdict, question: Question, out: Pick<Shell["out"], "columns" | "isColoured">): string {
  const paint = painter(out.isColoured);
  const marks = { valid: paint("green", "✓"), invalid: paint("red", "✗"), unknown: paint("yellow", "?") };
  const checks = verdict.checks.flatMap((each) => [
    `${marks[each.verdict]} ${each.name}`,
    ...wrapped(each.reason, out.columns - 5).map((line) => `    ${line}`),
  ]);
  if ("progress" in verdict && verdict.progress.longestStallAtUs !== null) {
    const { longestStallUs, longestStallAtUs } = verdict.progress;
    checks.push(`  longest time without an answer: ${seconds(longestStallUs)}, from ${seconds(longestStallAtUs)}`);
  }
  const paragraphs = [
    `${verdictWord(verdict.verdict, paint)}  ${summaryOf(verdict, question)}`,
    checks.join("\n"),
    verdict.diagram.replaceAll(/^(?=.)/gm, "  "),
    explanationLines(verdict.explanation ?? null, out.columns)
      .slice(1)
      .join("\n"),
    ...verdict.notes.map((note) => wrapped(note, out.columns - 1).join("\n")),
  ];
  return `${paragraphs.filter((paragraph) => paragraph !== "").join("\n\n")}\n`;
}
