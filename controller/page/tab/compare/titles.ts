/** Names two runs by what distinguishes them. */

import { capitalized, listed, seconds } from "../../../base/words.ts";
import { replicationOf } from "../../../experiment/replication.ts";
import type { RunDescription } from "../../worker/protocol.ts";
import type { Both } from "./align.ts";

export const replicationTexts = {
  push: "push: the leader sends entries",
  pull: "pull: followers fetch entries",
} as const;

/** Ways to describe a run, the most telling first. */
const aspects: readonly ((run: RunDescription, other: RunDescription) => string)[] = [
  ({ recordedOn = "simulated" }) => benches[recordedOn],
  ({ experiment }) => experiment.name,
  ({ bench }) => bench.name,
  ({ experiment, bench }) => replicationTexts[replicationOf(experiment, bench)],
  ({ experiment }) => (experiment.raft.paper ? "the paper's Raft" : "with pre-vote and resignation"),
  ({ mutant }) => (mutant === null ? "all rules followed" : `broken rule: ${mutant.replaceAll("-", " ")}`),
  ({ bench: { timing } }) => `elections after ${timing.electionMinMs} ms`,
  (run, other) => ownActs(run, other) || (ownActs(other, run) && "without that"),
  // On real boards, a seed repeats only the requests.
  ({ seed, recordedOn }) => (recordedOn === undefined ? `seed ${seed}` : ""),
  ({ name }) => (name === undefined ? "new" : startOf(name)),
];

const benches = {
  simulated: "simulated",
  local: "on local processes",
  netns: "on network namespaces",
  qemu: "on emulated boards",
  rack: "on the rack",
  program: "own nodes",
} as const;

/** Titles such as `Cut pi-3 at 4.20 s` and `Without that`. */
export function titlesOf([one, other]: Both<RunDescription>): Both<string> {
  for (const describe of aspects) {
    const [first, second] = [describe(one, other), describe(other, one)];
    if (first !== second) return [capitalized(first), capitalized(second)];
  }
  return [one.experiment.name, other.experiment.name];
}

/** When a stored run started, taken from its folder name, such as `2026-03-04T05-06-07-cuts`. */
function startOf(name: string): string {
  const [, day, hours, minutes] = /^(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)/.exec(name) ?? [];
  return day === undefined ? name : `${day} ${hours}:${minutes}`;
}

/** What the user did in a run, but not in the other one: `cut pi-3 at 4.20 s`. */
export function ownActs({ acts }: RunDescription, other: RunDescription): string {
  const known = new Set(other.acts.map((act) => JSON.stringify(act)));
  const own = acts.filter((act) => !known.has(JSON.stringify(act)));
  return listed(own.map(({ name, target, atUs }) => `${name} ${target} at ${seconds(atUs)}`));
}
