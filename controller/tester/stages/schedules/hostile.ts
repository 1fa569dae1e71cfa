/**
 * The random schedules of the stage `hostile`: a few terms in quick succession, with faults and requests in each.
 *
 * Phrases are steps with signs for nodes. `L` is the leader, `F` the one before it, `?` any node but `L`, and `*` all
 * nodes. `<` is the largest minority with `L`, and `>` the smallest majority with it. `!` is the smallest majority without
 * it, and `^` one that includes `F`; after these two, `L` is the next leader. A phrase that is listed twice is drawn twice as often.
 */

import { type Random, shuffled } from "../../../../device/random.ts";
import { lettersOf, type StageCase, scheduleOf } from "../../plan/stage-schedule.ts";

const requests = ["write:L", "write:L,write:L", "writes:L", "read:L", "write:L,cas:F", "load", "agree"];

/** What a new leader meets first: clients, or old messages and followers whose logs it has not changed yet. */
const openings = [
  "read:L",
  "cas:L",
  "load",
  "write:L,read:F,cas:F,repeat:F",
  "heal,repeat:*,wait",
  "heal,cut:F,swaps:L,write:L,heal,repeat:*",
];

/** `R` is one of the requests. */
const faults = [
  "cut:>,R",
  "heal,R",
  "cut:>,R,heal,wait",
  "late:?,R,release",
  "noise,R,heal",
  "repeat:*,R",
  "crash:?,R,start:*",
  "R,crash:>,start:*,elect:L,read:L",
];

/** Each leaves entries in the leader's log that it cannot commit, or that only one other node has. */
const closings = [
  "cut:L,write:L",
  "cut:<,write:L",
  "cut:<,write:L",
  "cut:<,writes:L",
  "cut:<,writes:L",
  "cut:<,load",
  "cut:>,deaf:L,write:L,heal",
  "cut:LF,write:L",
  "cut:LF,write:L",
];

const elections = [
  "cut:!,elect:L",
  "cut:!,elect:L",
  "cut:!,elect:L",
  "cut:!,elect:L",
  // The leader returns: it alone gets its successor's entry, and so has the best log of the next majority.
  "cut:!,elect:L,cut:LF,write:L,cut:^,elect:L",
  "cut:!,elect:L,cut:LF,write:L,crash:F,start:F,cut:^,elect:L",
  "cut:!,elect:L,cut:LF,write:L,cut:^,elect:L",
  "crash:*,start:*,cut:!,elect:L",
  // A rival can win only among more nodes than the smallest majority.
  "cut:!,heal,cut:F,rivals,elect:L,repeat:*",
  "heal,late:L,read:L,write:L,cut:!,elect:L,write:L,read:F,heal",
];

const nodeCounts = [3, 3, 4, 5, 5, 5, 5];
const terms = { min: 3, max: 5 };

/** Draws a case. */
export function hostileCase(seed: number, random: Random, nodeCount = random.pick(nodeCounts)): StageCase {
  // With only some of the phrases, each recurs often enough to build up a rare state (swarm testing).
  const some = (phrases: readonly string[]) => shuffled(phrases, random, random.between(2, phrases.length));
  const chosen = {
    requests: some(requests),
    faults: some(faults),
    closings: some(closings),
    elections: some(elections),
  };
  // In a hasty schedule most leaders commit nothing, so that logs diverge as in Figure 8.
  const isHasty = random.chance(1, 3);
  const phrases = ["swaps:L", random.pick(requests)];
  for (let left = random.between(terms.min, terms.max + 1); left > 0; left -= 1) {
    if (!isHasty && random.chance(2, 3))
      phrases.push(random.pick(chosen.faults).replace("R", random.pick(chosen.requests)));
    if (isHasty || random.chance(3, 4)) phrases.push(random.pick(chosen.closings));
    // After most closings the leader cannot commit, so a commit shows that it has counted an old result.
    if (random.chance(1, 2)) phrases.push("repeat:L");
    phrases.push(random.pick(chosen.elections));
    if (!isHasty || random.chance(1, 4)) phrases.push(random.pick(openings));
  }
  const cast = new Cast(lettersOf(nodeCount), random);
  const schedule = scheduleOf([...phrases, "swaps:L"]).replaceAll(/[LF?*<>!^]/g, (sign) => cast.lettersOf(sign));
  return { stage: "hostile", seed, nodeCount, schedule };
}

/** Chooses the letters for the signs of a schedule, in their order. */
class Cast {
  readonly #letters: readonly string[];
  readonly #random: Random;
  #leader = "A";
  #former = "B";
  /** The nodes of the latest `F` or `<`. After a closing, they have the leader's last entries. */
  #latest = "";

  constructor(letters: readonly string[], random: Random) {
    this.#letters = letters;
    this.#random = random;
  }

  lettersOf(sign: string): string {
    const { length } = this.#letters;
    const majority = Math.floor(length / 2) + 1;
    switch (sign) {
      case "L":
        return this.#leader;
      case "F":
        return this.#remember(this.#former);
      case "?":
        return this.#order().charAt(0);
      case "<":
        return this.#remember(this.#leader + this.#order().slice(0, Math.max(0, length - majority - 1)));
      case ">":
        return this.#leader + this.#order().slice(0, majority - 1);
      case "!":
        return this.#elect(this.#order({ avoided: this.#random.chance(2, 3) ? this.#latest : "" }).slice(0, majority));
      case "^":
        return this.#elect(this.#order({ favoursFormer: true }).slice(0, majority));
      default:
        return this.#letters.join("");
    }
  }

  #elect(voters: string): string {
    [this.#former, this.#leader] = [this.#leader, voters.charAt(0)];
    return voters;
  }

  #remember(letters: string): string {
    this.#latest = letters;
    return letters;
  }

  /** All letters in a random order, the leader last. The former leader has the most unusual state, so it is often first. */
  #order({ avoided = "", favoursFormer = this.#random.chance(1, 3) } = {}): string {
    const favoured = favoursFormer ? this.#former : "";
    const rank = (letter: string) =>
      letter === this.#leader ? 3 : avoided.includes(letter) ? 2 : letter === favoured ? 0 : 1;
    return shuffled(this.#letters, this.#random)
      .toSorted((one, other) => rank(one) - rank(other))
      .join("");
  }
}
