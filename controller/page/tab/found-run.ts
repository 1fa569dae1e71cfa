/** Converts between addresses and runs. */

import { withPaper } from "../../experiment/paper.ts";
import { withReplication } from "../../experiment/replication.ts";
import type { RunDescription } from "../worker/protocol.ts";
import type { RunAddress } from "./address.ts";
import type { Embedded, FoundRun } from "./embedded.ts";
import { withElectionTimeout } from "./tools/election-timeout.ts";

/** Whether the page has the run that an address names: a new one, or a stored one that the page contains. */
export function hasRunOf({ stored }: RunAddress, { contained }: Embedded): boolean {
  return stored === null || contained.some(({ run }) => run.name === stored);
}

/** Whether an address names an experiment that is not offered. It may be one that exposes a mutant. */
export function lacksExperiment({ stored, experiment }: RunAddress, embedded: Embedded): boolean {
  return stored === null && withUnlisted(embedded).experiments.every(({ name }) => name !== experiment);
}

/** Finds the run for an address. Unknown names fall back to the first bench, the first experiment and no mutant. */
export function findRun(address: RunAddress, embedded: Embedded): FoundRun {
  const { benches, experiments, mutants, contained } = withUnlisted(embedded);
  const { seed, electionMs, acts } = address;
  const mutant = mutants.find(({ name }) => name === address.mutant)?.name ?? null;
  const stored = contained.find(({ run }) => run.name !== undefined && run.name === address.stored);
  if (stored !== undefined) return { ...stored, run: { ...stored.run, mutant, acts } };
  const bench = benches.find(({ name }) => name === address.bench) ?? benches[0];
  const named = experiments.find(({ name }) => name === address.experiment) ?? experiments[0];
  if (bench === undefined || named === undefined) throw new Error("The page contains no bench or no experiment.");
  const experiment = withPaper(withReplication(named, address.replication ?? undefined), address.paper);
  const timed = electionMs === null ? bench : withElectionTimeout(bench, electionMs);
  const conditions = embedded.conditions?.[experiment.name];
  return { run: { bench: timed, experiment, seed, mutant, acts, ...(conditions && { conditions }) }, film: null };
}

export function addressOf(
  { bench, experiment, name, seed, mutant, acts }: RunDescription,
  embedded: Embedded,
): RunAddress {
  const { electionMinMs } = bench.timing;
  const isOwn = withUnlisted(embedded).benches.some(
    (each) => each.name === bench.name && each.timing.electionMinMs === electionMinMs,
  );
  return {
    stored: name ?? null,
    bench: bench.name,
    experiment: experiment.name,
    seed,
    mutant,
    acts,
    electionMs: isOwn ? null : electionMinMs,
    replication: experiment.raft.replication ?? null,
    ...(experiment.raft.paper && { paper: true }),
  };
}

/** Adds the benches and experiments of the stories. */
export function withUnlisted(embedded: Embedded): Embedded {
  const { benches = [], experiments = [] } = embedded.unlisted ?? {};
  return {
    ...embedded,
    benches: [...embedded.benches, ...benches],
    experiments: [...embedded.experiments, ...experiments],
  };
}
