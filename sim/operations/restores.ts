/** Restores of a backup, by the decisions of `adrift restore`. */

import {
  checkNoSecondCluster,
  chooseCluster,
  type NewCluster,
  type ReplacementStep,
  renew,
  restoreRules,
  settlementOf,
  writeDirectory,
} from "../../device/backup/index.ts";
import { shuffled } from "../../device/random.ts";
import { run } from "../../device/storage/task.ts";
import { disksOf, emptyMachines, inspect, type Saved } from "./backups.ts";
import { surveyOf } from "./cluster-state.ts";
import { growToThree } from "./membership.ts";
import { places, type RackDirectory, second, statusesUs } from "./rack.ts";
import type { RackOperator } from "./rack-operator.ts";

/** Restores onto one to five boards, possibly behind a cut. The former cluster's other boards stop only if the command insists. */
export function restore(operator: RackOperator, saved: Saved): void {
  const { rack, random, drawer } = operator;
  const founders = shuffled(places, random, random.pick([1, 2, 2, 3, 3, 4, 5])).toSorted();
  const former = rack.directories;
  const others = former.filter(({ board }) => !founders.includes(board.name));
  const isCut = others.length > 0 && random.chance(1, 2);
  operator.story.push(`restores onto ${founders.join(" ")}${isCut ? " behind a cut" : ""}`);
  if (isCut) rack.cut(founders, Infinity);
  const survey = surveyOf(rack, founders);
  const replaced = founders.flatMap((place) => rack.takeOut(place) ?? []);
  if (checkNoSecondCluster(survey, inspect(operator, replaced), operator.laws.restoreRules) !== null) rack.takeOutAll();
  const write = (durationUs: number): readonly RackDirectory[] => {
    const next = planCluster(operator, saved, founders, replaced);
    operator.usedIndex = next.index;
    return writeDirectories(operator, saved, next, durationUs);
  };
  // The directories of an interrupted attempt go into the drawer too.
  if (random.chance(1, 2)) drawer.push(...write(random.between(0, 20_000)));
  const directories = write(second);
  operator.begin(directories, saved);
  operator.start(directories);
  rack.heal();
  if (others.length > 0) meetSuccessor(operator, others);
  drawer.push(...former);
  operator.mayInterrupt();
  growToThree(operator);
}

/**
 * A restore blocks all boards, and then installs their new data. Here it is interrupted in either phase. The boards that can
 * start serve for a while, until the next command settles which data they keep.
 */
export function interruptRestore(operator: RackOperator, saved: Saved): void {
  const { rack, random, members } = operator;
  const isInstalling = random.chance(1, 2);
  operator.story.push(`interrupts a restore ${isInstalling ? "while" : "before"} it installs the data`);
  const former = rack.takeOutAll();
  const next = planCluster(operator, saved, members, former);
  operator.usedIndex = next.index;
  const restored = writeDirectories(operator, saved, next, second);
  const reached = random.between(1, members.length);
  const [done, pending]: readonly [ReplacementStep, ReplacementStep] = isInstalling
    ? ["installed", "blocked"]
    : ["blocked", "untouched"];
  const steps = members.map((_, place) => (place < reached ? done : pending));
  if (isInstalling) operator.begin(restored, saved);
  operator.start(isInstalling ? restored.slice(0, reached) : former.slice(reached));
  rack.runFor(second);
  rack.takeOutAll();
  operator.start(settlementOf(steps, operator.laws.restoreRules) === "complete" ? restored : former);
}

/** Two operators restore one backup on both sides of a cut. After it has healed, the scenario goes on with the one that serves. */
export function restoreTwice(operator: RackOperator, saved: Saved): void {
  const { rack, random, ledger } = operator;
  const side = shuffled(places, random, random.between(1, 3));
  const otherSide = places.filter((place) => !side.includes(place)).slice(0, random.between(1, 4));
  operator.story.push(`restores onto ${side.join(" ")} and also onto ${otherSide.join(" ")}`);
  operator.drawer.push(...rack.takeOutAll());
  const plans = [side, otherSide].map((founders) => planCluster(operator, saved, founders, []));
  operator.usedIndex = Math.max(...plans.map(({ index }) => index));
  const directories = plans.flatMap((next) => writeDirectories(operator, saved, next, second));
  ledger.era = null;
  rack.cut(side, Infinity);
  operator.start(directories);
  rack.heal();
  letClustersMeet(operator);

  const serving = operator.findServing();
  const [winner] = serving;
  if (winner === undefined || serving.some(({ era }) => era !== winner.era)) {
    const names = serving.map(({ board }) => board.name).join(" ");
    operator.fail({ invariant: "one of two restores serves", detail: `clients are served by ${names || "no board"}` });
  }
  for (const directory of directories.filter(({ era }) => era !== winner.era)) {
    if (directory.era === null) ledger.report("a replaced cluster keeps its data", directory, "it has started over");
    rack.takeOut(directory.board.name);
  }
  operator.begin(rack.directories, saved);
  growToThree(operator);
}

/** Runs boards of the replaced cluster beside the new one, even if they are its majority. Then takes them out. */
function meetSuccessor(operator: RackOperator, directories: readonly RackDirectory[]): void {
  const { rack, ledger } = operator;
  rack.runFor(second / 10);
  operator.start(directories.filter((directory) => !rack.directories.includes(directory)));
  letClustersMeet(operator);
  const serving = operator.findServing();
  for (const directory of rack.directories) {
    if (!directories.includes(directory)) {
      if (!serving.includes(directory))
        ledger.report("a successor serves among former boards", directory, "it answers no client");
      continue;
    }
    if (serving.includes(directory))
      ledger.report("a replaced cluster serves no client", directory, "it has answered one");
    if (directory.era === null) ledger.report("a replaced cluster keeps its data", directory, "it has started over");
    rack.takeOut(directory.board.name);
  }
}

/** Waits for each board's status, and for the boards that pause before they yield to a single disk. */
function letClustersMeet(operator: RackOperator): void {
  const { rack } = operator;
  const isPausing = (): boolean => rack.directories.some(({ board }) => board.replica?.guard?.isPausing);
  rack.runFor(statusesUs);
  if (!isPausing()) return;
  operator.until(() => !isPausing());
  rack.runFor(second / 10);
}

/** Chooses the identity and the first index of a cluster on these boards. */
export function planCluster(
  operator: RackOperator,
  saved: Saved,
  founders: readonly string[],
  replaced: readonly RackDirectory[],
): NewCluster {
  const { rack, random, usedIndex } = operator;
  const rules = operator.laws.restoreRules ?? restoreRules;
  const founding = rules.identityOf(
    random.between(0, Number.MAX_SAFE_INTEGER).toString(16),
    saved.backup.origin.founding?.id ?? null,
  );
  const past = { origin: saved.backup.origin, directories: inspect(operator, replaced), usedIndex, nowMs: 0 };
  const next = chooseCluster(surveyOf(rack, founders), past, founding, rules);
  if (next === null) throw new Error("The restores of one scenario have used up all indexes.");
  return next;
}

/** Writes the initial members' data directories, and cuts their power after `durationUs`. */
export function writeDirectories(
  operator: RackOperator,
  { backup }: Saved,
  next: NewCluster,
  durationUs: number,
): readonly RackDirectory[] {
  const { rack } = operator;
  const { founders } = next;
  const state = renew(backup, next, emptyMachines(operator), operator.laws.restoreRules);
  const directories = founders.map((place) => rack.createDirectory(place, founders));
  const era = { founders };
  for (const directory of directories) {
    run(writeDirectory(disksOf(directory), directory.board.name, next, state), (result) => {
      if (!result.ok) throw new Error(result.error.message);
      directory.era = era;
    });
  }
  rack.runFor(durationUs);
  for (const directory of directories) directory.board.disk.cutPower();
  return directories;
}
