/** Recoveries from a lost majority, by the decisions of `adrift recover`. */

import { checkNoLeader, checkNoSecondCluster, checkRecovery, type Refusal } from "../../device/backup/index.ts";
import { shuffled } from "../../device/random.ts";
import { type Chosen, choose, flipBits, inspect, readBackup } from "./backups.ts";
import { surveyOf } from "./cluster-state.ts";
import { damageLog } from "./disk-faults.ts";
import { hasKey } from "./ledger.ts";
import { type RackDirectory, second, statusesUs } from "./rack.ts";
import type { Acknowledged, RackOperator } from "./rack-operator.ts";
import { planCluster, restore, writeDirectories } from "./restores.ts";

/** A majority of the data directories dies, while one survivor is behind. The operator tries new directories, and then recovers. */
export function recover(operator: RackOperator): void {
  const { rack, random, ledger, records, members } = operator;
  const [first, ...others] = shuffled(rack.directories, random);
  if (first === undefined) return;
  const behind =
    others.length < 3 ? [] : [others.find((directory) => directory === operator.leader) ?? random.pick(others)];
  const survivors = [first, ...behind];
  const dead = others.filter((directory) => !behind.includes(directory));
  operator.story.push(`loses the disks of all boards but ${survivors.map(({ board }) => board.name).join(" ")}`);
  for (const directory of behind) leaveBehind(operator, directory);
  rack.runFor(2 * second);
  for (const { board } of dead) rack.takeOut(board.name);
  const promised = ledger.promised.filter((key) => hasKey(first.board.replica?.machines, key));
  // Until it steps down, a leader of four could replace one voter, and so regain its majority.
  if (members.length === 4) rack.runFor(statusesUs);
  operator.start([...behind, ...replacementsFor(operator, dead, members)]);
  rack.runFor(2 * second);

  // The first attempt may leave out the best survivor, which runs on another machine.
  const all = shuffled(rack.directories, random);
  let sources = behind.length > 0 && random.chance(1, 2) ? all.filter((directory) => directory !== first) : all;
  let verdict = decide(operator, sources);
  if (verdict.refusal?.kind === "betterLog") {
    sources = all;
    verdict = decide(operator, sources);
  }
  if (verdict.refusal !== null)
    operator.fail({ invariant: "a recovery finds its survivor", detail: `it refuses with "${verdict.refusal.kind}"` });
  rack.takeOutAll();
  const withBadHeader = flipBits(operator, sources);
  const intact = survivors.filter((directory) => sources.includes(directory));
  const saved = readBackup(operator, verdict, intact, { promised, guaranteed: records.guaranteed }, withBadHeader);
  restore(operator, saved);
  operator.drawer.push(...survivors);
}

/** The operator takes a network partition for the loss of the majority, and runs `recover` on the minority's side. */
export function recoverByMistake(operator: RackOperator): void {
  const { rack, random } = operator;
  const minority = shuffled(rack.directories, random, Math.floor((rack.directories.length - 1) / 2));
  const names = minority.map(({ board }) => board.name);
  operator.story.push(`tries to recover ${names.join(" ")} behind a cut`);
  rack.cut(names, random.between(second / 2, 3 * second));
  operator.pause();
  if (decide(operator, minority).refusal === null)
    operator.fail({ invariant: "only a lost majority is recovered", detail: "the plan replaces a working cluster" });
  operator.start(minority);
}

/** The operator goes back to the stopped boards of a replaced cluster, with `--from`. */
export function recoverReplaced(
  operator: RackOperator,
  directories: readonly RackDirectory[],
  acknowledged: Acknowledged,
): void {
  operator.story.push("goes back to the replaced cluster");
  const verdict = decide(operator, directories, true);
  if (verdict.refusal !== null)
    operator.fail({ invariant: "a recovery finds its survivor", detail: `it refuses with "${verdict.refusal.kind}"` });
  const saved = readBackup(operator, verdict, directories, acknowledged, new Set());
  const founders = directories.map(({ board }) => board.name);
  const restored = writeDirectories(operator, saved, planCluster(operator, saved, founders, directories), second);
  operator.begin(restored, saved);
  operator.start(restored);
}

/** Stops these boards, and runs the command's checks on their data directories. */
function decide(
  operator: RackOperator,
  directories: readonly RackDirectory[],
  isNamed = false,
): Chosen & { readonly refusal: Refusal | null } {
  const { rack } = operator;
  const rules = operator.laws.restoreRules;
  const survey = surveyOf(
    rack,
    directories.map(({ board }) => board.name),
  );
  for (const place of survey.founders) rack.takeOut(place);
  const own = inspect(operator, directories);
  const chosen = choose(operator, own);
  const refusal =
    checkNoLeader(survey, undefined, rules) ??
    rack.complete(checkRecovery(survey, { ...chosen, own, isNamed }, rules)).refusal ??
    checkNoSecondCluster(survey, own, rules);
  return { ...chosen, refusal };
}

/** The dead data directories with damaged logs, or else empty directories, or those of initial members. */
function replacementsFor(
  operator: RackOperator,
  dead: readonly RackDirectory[],
  members: readonly string[],
): readonly RackDirectory[] {
  const { rack, random } = operator;
  const kind = random.pick(["damaged", "empty", "founder"]);
  if (kind === "damaged") {
    for (const directory of dead) damageLog(operator, directory);
    return dead;
  }
  operator.drawer.push(...dead);
  return dead.map(({ board: { name } }) =>
    kind === "empty" ? rack.createDirectory(name, members) : rack.provision(name, members),
  );
}

/** Takes a data directory out. A leader first logs many entries behind a cut, so that its log is the longest and yet outdated. */
function leaveBehind({ rack, ledger }: RackOperator, directory: RackDirectory): void {
  rack.cut([directory.board.name], second);
  for (let entries = 0; entries < 100; entries += 1) ledger.work([directory]);
  rack.runFor(second);
  rack.takeOut(directory.board.name);
}
