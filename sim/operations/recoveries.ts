/** Recoveries from a lost majority, by the decisions of `adrift recover`. */

import { checkNoLeader, checkNoSecondCluster, checkRecovery, type Refusal } from "../../device/backup/index.ts";
import { shuffled } from "../../device/random.ts";
import { type Chosen, choose, flipBits, inspect, readBackup } from "./backups.ts";
import { surveyOf } from "./cluster-state.ts";
import { damageLog } from "./disk-faults.ts";
import { hasKey } from "./ledger.ts";
import type { Owner } from "./rack-operator.ts";
import { type RackCard, second, statusesUs } from "./rack.ts";
import { restore } from "./restores.ts";

/** A majority of the cards dies, while one survivor is behind. The operator tries new cards, and then recovers. */
export function recover(owner: Owner): void {
  const { rack, random, ledger, records, members } = owner;
  const [first, ...others] = shuffled(rack.cards, random);
  if (first === undefined) return;
  const behind = others.length < 3 ? [] : [others.find((card) => card === owner.leader) ?? random.pick(others)];
  const survivors = [first, ...behind];
  const dead = others.filter((card) => !behind.includes(card));
  owner.story.push(`loses the disks of all boards but ${survivors.map(({ board }) => board.name).join(" ")}`);
  for (const card of behind) leaveBehind(owner, card);
  rack.runFor(2 * second);
  for (const { board } of dead) rack.takeOut(board.name);
  const promised = ledger.promised.filter((key) => hasKey(first.board.replica?.machines, key));
  // Until it steps down, a leader of four could replace one voter, and so regain its majority.
  if (members.length === 4) rack.runFor(statusesUs);
  owner.start([...behind, ...replacementsFor(owner, dead, members)]);
  rack.runFor(2 * second);

  // The first attempt may leave out the best survivor, which runs on another machine.
  const all = shuffled(rack.cards, random);
  let sources = behind.length > 0 && random.chance(1, 2) ? all.filter((card) => card !== first) : all;
  let verdict = decide(owner, sources);
  if (verdict.refusal?.kind === "betterLog") {
    sources = all;
    verdict = decide(owner, sources);
  }
  if (verdict.refusal !== null)
    owner.fail({ invariant: "a recovery finds its survivor", detail: `it refuses with "${verdict.refusal.kind}"` });
  rack.takeOutAll();
  flipBits(owner, sources);
  const intact = survivors.filter((card) => sources.includes(card));
  const saved = readBackup(owner, verdict, intact, { promised, guaranteed: records.guaranteed });
  restore(owner, saved);
  owner.drawer.push(...survivors);
}

/** The operator takes a network partition for the loss of the majority, and runs `recover` on the minority's side. */
export function recoverByMistake(owner: Owner): void {
  const { rack, random } = owner;
  const minority = shuffled(rack.cards, random, Math.floor((rack.cards.length - 1) / 2));
  const names = minority.map(({ board }) => board.name);
  owner.story.push(`tries to recover ${names.join(" ")} behind a cut`);
  rack.cut(names, random.between(second / 2, 3 * second));
  owner.pause();
  if (decide(owner, minority).refusal === null)
    owner.fail({ invariant: "only a lost majority is recovered", detail: "the plan replaces a working cluster" });
  owner.start(minority);
}

/** Stops these boards, and runs the command's checks on their data directories. */
function decide(owner: Owner, cards: readonly RackCard[]): Chosen & { readonly refusal: Refusal | null } {
  const { rack } = owner;
  const rules = owner.laws.restoreRules;
  const survey = surveyOf(
    rack,
    cards.map(({ board }) => board.name),
  );
  for (const place of survey.founders) rack.takeOut(place);
  const own = inspect(owner, cards);
  const chosen = choose(owner, own);
  const refusal =
    checkNoLeader(survey, undefined, rules) ??
    rack.complete(checkRecovery(survey, { ...chosen, own, isNamed: false }, rules)).refusal ??
    checkNoSecondCluster(survey, own, rules);
  return { ...chosen, refusal };
}

/** The dead cards with damaged logs, or else empty cards, or those of founders. */
function replacementsFor(owner: Owner, dead: readonly RackCard[], members: readonly string[]): readonly RackCard[] {
  const { rack, random } = owner;
  const kind = random.pick(["damaged", "empty", "founder"]);
  if (kind === "damaged") {
    for (const card of dead) damageLog(owner, card);
    return dead;
  }
  owner.drawer.push(...dead);
  return dead.map(({ board: { name } }) =>
    kind === "empty" ? rack.createCard(name, members) : rack.provision(name, members),
  );
}

/** Takes a card out. A leader first logs many entries behind a cut, so that its log is the longest and yet outdated. */
function leaveBehind({ rack, ledger }: Owner, card: RackCard): void {
  rack.cut([card.board.name], second);
  for (let entries = 0; entries < 100; entries += 1) ledger.work([card]);
  rack.runFor(second);
  rack.takeOut(card.board.name);
}
