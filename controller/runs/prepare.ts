/** Parses an experiment and its bench, and checks that the bench supports the experiment. */

import { type Bench, parseBench, YamlFileError } from "../../hardware/bench.ts";
import type { Replication } from "../../hardware/model.ts";
import type { BenchKind } from "../base/bench.ts";
import type { TextFile } from "../base/built-in.ts";
import { forEmulatedBoards } from "../bench/qemu/emulation.ts";
import { systemProblems } from "../bench/system-limits.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import { problems, settingsProblem } from "../experiment/feasibility/problems.ts";
import { preferNames } from "../experiment/file/target.ts";
import type { Experiment } from "../experiment/model.ts";
import { withReplication } from "../experiment/replication.ts";

/** An experiment and its bench, with their files. */
export type Prepared = {
  readonly experiment: Experiment;
  readonly bench: Bench;
  readonly experimentFile: TextFile;
  readonly benchFile: TextFile;
};

/** What the command line adds to the files. */
type Choices = {
  /** Accepts faults that the bench's wiring does not allow: a dry run shows them. */
  readonly dryRun?: boolean;
  readonly replication?: Replication | undefined;
};

/** @throws {YamlFileError} if a file is invalid, or the bench or its kind does not support the experiment. */
export function prepare(
  experimentFile: TextFile,
  kind: BenchKind,
  benchFileOf: (experiment: Experiment) => TextFile,
  { dryRun = false, replication }: Choices = {},
): Prepared {
  const written = parseExperiment(experimentFile.text, experimentFile.name, experimentFile);
  const benchFile = benchFileOf(written);
  const bench = parseBench(benchFile.text, benchFile.name, benchFile);
  const experiment = withReplication(preferNames(written, bench), replication);
  const settings = settingsProblem(experiment, kind);
  const found = [
    ...(settings === null ? [] : [{ line: 1, message: settings }]),
    ...problems(experiment, bench, kind).filter(({ isWiring }) => !(dryRun && isWiring)),
    ...experiment.faults.flatMap(({ fault, line }) =>
      systemProblems(fault, kind).map((message) => ({ line, message })),
    ),
  ].map(({ line, message }) => ({ file: experimentFile.name, line, column: 1, message }));
  if (found.length > 0) throw new YamlFileError(found);
  const inputs = { experiment, bench };
  return { ...(kind === "qemu" ? forEmulatedBoards(inputs) : inputs), experimentFile, benchFile };
}
