/** Restores of a backup, by the decisions of `adrift restore`. */

import {
  checkNoSecondCluster,
  chooseCluster,
  type NewCluster,
  type ReplacementStep,
  renew,
  restoreRules,
  settlementOf,
  writeCard,
} from "../../device/backup/index.ts";
import { shuffled } from "../../device/random.ts";
import { run } from "../../device/storage/task.ts";
import { disksOf, emptyMachines, inspect, type Saved } from "./backups.ts";
import { surveyOf } from "./cluster-state.ts";
import { growToThree } from "./membership.ts";
import type { Owner } from "./rack-operator.ts";
import { places, type RackCard, second, statusesUs } from "./rack.ts";

/** Restores onto one to five boards, possibly behind a cut. The former cluster's other boards stop only if the command insists. */
export function restore(owner: Owner, saved: Saved): void {
  const { rack, random, drawer } = owner;
  const founders = shuffled(places, random, random.pick([1, 2, 2, 3, 3, 4, 5])).toSorted();
  const former = rack.cards;
  const others = former.filter(({ board }) => !founders.includes(board.name));
  const isCut = others.length > 0 && random.chance(1, 2);
  owner.story.push(`restores onto ${founders.join(" ")}${isCut ? " behind a cut" : ""}`);
  if (isCut) rack.cut(founders, Infinity);
  const survey = surveyOf(rack, founders);
  const replaced = founders.flatMap((place) => rack.takeOut(place) ?? []);
  if (checkNoSecondCluster(survey, inspect(owner, replaced), owner.laws.restoreRules) !== null) rack.takeOutAll();
  const write = (durationUs: number): readonly RackCard[] => {
    const next = planCluster(owner, saved, founders, replaced);
    owner.usedIndex = next.index;
    return writeCards(owner, saved, next, durationUs);
  };
  // The cards of an interrupted attempt go into the drawer too.
  if (random.chance(1, 2)) drawer.push(...write(random.between(0, 20_000)));
  const cards = write(second);
  owner.begin(cards, saved);
  owner.start(cards);
  rack.heal();
  if (others.length > 0) meetSuccessor(owner, others);
  drawer.push(...former);
  owner.mayInterrupt();
  growToThree(owner);
}

/**
 * A restore blocks all boards, and then installs their new data. Here it is interrupted in either phase. The boards that can
 * start serve for a while, until the next command settles which data they keep.
 */
export function interruptRestore(owner: Owner, saved: Saved): void {
  const { rack, random, members } = owner;
  const isInstalling = random.chance(1, 2);
  owner.story.push(`interrupts a restore ${isInstalling ? "while" : "before"} it installs the data`);
  const former = rack.takeOutAll();
  const next = planCluster(owner, saved, members, former);
  owner.usedIndex = next.index;
  const restored = writeCards(owner, saved, next, second);
  const reached = random.between(1, members.length);
  const [done, pending]: readonly [ReplacementStep, ReplacementStep] = isInstalling
    ? ["installed", "blocked"]
    : ["blocked", "untouched"];
  const steps = members.map((_, place) => (place < reached ? done : pending));
  if (isInstalling) owner.begin(restored, saved);
  owner.start(isInstalling ? restored.slice(0, reached) : former.slice(reached));
  rack.runFor(second);
  rack.takeOutAll();
  owner.start(settlementOf(steps, owner.laws.restoreRules) === "complete" ? restored : former);
}

/** Two operators restore one backup on both sides of a cut. After it has healed, the trial goes on with the one that serves. */
export function restoreTwice(owner: Owner, saved: Saved): void {
  const { rack, random, ledger } = owner;
  const side = shuffled(places, random, random.between(1, 3));
  const otherSide = places.filter((place) => !side.includes(place)).slice(0, random.between(1, 4));
  owner.story.push(`restores onto ${side.join(" ")} and also onto ${otherSide.join(" ")}`);
  owner.drawer.push(...rack.takeOutAll());
  const plans = [side, otherSide].map((founders) => planCluster(owner, saved, founders, []));
  owner.usedIndex = Math.max(...plans.map(({ index }) => index));
  const cards = plans.flatMap((next) => writeCards(owner, saved, next, second));
  ledger.era = null;
  rack.cut(side, Infinity);
  owner.start(cards);
  rack.heal();
  rack.runFor(statusesUs);

  const serving = owner.findServing();
  const [winner] = serving;
  if (winner === undefined || serving.some(({ era }) => era !== winner.era)) {
    const names = serving.map(({ board }) => board.name).join(" ");
    owner.fail({ invariant: "one of two restores serves", detail: `clients are served by ${names || "no board"}` });
  }
  for (const card of cards.filter(({ era }) => era !== winner.era)) {
    if (card.era === null) ledger.report("a replaced cluster keeps its data", card, "it has started over");
    rack.takeOut(card.board.name);
  }
  owner.begin(rack.cards, saved);
  growToThree(owner);
}

/** Runs boards of the replaced cluster beside the new one, even if they are its majority. Then takes them out. */
function meetSuccessor(owner: Owner, cards: readonly RackCard[]): void {
  const { rack, ledger } = owner;
  rack.runFor(second / 10);
  owner.start(cards.filter((card) => !rack.cards.includes(card)));
  rack.runFor(statusesUs);
  const serving = owner.findServing();
  for (const card of rack.cards) {
    if (!cards.includes(card)) {
      if (!serving.includes(card))
        ledger.report("a successor serves among former boards", card, "it answers no client");
      continue;
    }
    if (serving.includes(card)) ledger.report("a replaced cluster serves no client", card, "it has answered one");
    if (card.era === null) ledger.report("a replaced cluster keeps its data", card, "it has started over");
    rack.takeOut(card.board.name);
  }
}

function planCluster(
  owner: Owner,
  saved: Saved,
  founders: readonly string[],
  replaced: readonly RackCard[],
): NewCluster {
  const { rack, random, usedIndex } = owner;
  const rules = owner.laws.restoreRules ?? restoreRules;
  const founding = rules.identityOf(
    random.between(0, Number.MAX_SAFE_INTEGER).toString(16),
    saved.backup.origin.founding?.id ?? null,
  );
  const past = { origin: saved.backup.origin, cards: inspect(owner, replaced), usedIndex, nowMs: 0 };
  const next = chooseCluster(surveyOf(rack, founders), past, founding, rules);
  if (next === null) throw new Error("The restores of one trial have used up all indexes.");
  return next;
}

/** Writes the founders' cards, and cuts their power after `durationUs`. */
function writeCards(owner: Owner, { backup }: Saved, next: NewCluster, durationUs: number): readonly RackCard[] {
  const { rack } = owner;
  const { founders } = next;
  const state = renew(backup, next, emptyMachines(owner), owner.laws.restoreRules);
  const cards = founders.map((place) => rack.createCard(place, founders));
  const era = { founders };
  for (const card of cards) {
    run(writeCard(disksOf(card), card.board.name, next, state), (result) => {
      if (!result.ok) throw new Error(result.error.message);
      card.era = era;
    });
  }
  rack.runFor(durationUs);
  for (const card of cards) card.board.disk.cutPower();
  return cards;
}
