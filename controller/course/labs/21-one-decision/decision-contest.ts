/**
 * A run of many ballots, most of which reach only a minority. Unlike a plot, it aims at no particular mistake. It keeps
 * several values in play for as long as it can, since a run shows little once a majority has accepted one.
 */

import { type Random, shuffled } from "../../../../device/random.ts";
import type { FreeRun } from "../../search/free-run.ts";
import type { Adversary } from "./decision-adversary.ts";

const ballots = { min: 4, max: 8 };

/** Plays the ballots, and then lets the proposers finish, so that a premature decision meets another one. */
export function playContest(run: FreeRun, adversary: Adversary, random: Random): void {
  const { ids } = run;
  const majority = Math.floor(ids.length / 2) + 1;
  // Each run has its own mix of disturbances, often without some of them (swarm testing).
  const disturbances = [
    () => adversary.deliverOld(),
    () => adversary.move(random.pick(ids), "restarts", []),
    () => adversary.play(),
  ].filter(() => random.chance(1, 2));
  const disturb = () => {
    for (const each of disturbances) if (random.chance(1, 3)) each();
  };
  /** The nodes that were offered a value, the latest last. */
  const offered: string[] = [];
  /** Mostly begins with the nodes that have missed the latest offers, and so report an older value or none. */
  const drawNodes = (count: number) => {
    const order = [...shuffled(ids, random)];
    if (random.chance(3, 4)) order.sort((one, other) => offered.lastIndexOf(one) - offered.lastIndexOf(other));
    return order.slice(0, count);
  };
  const undecided = () => ids.filter((id) => !adversary.hasDecided(id));

  const overlaps = random.chance(1, 2);
  let previous: string | undefined;
  for (let left = random.between(ballots.min, ballots.max + 1); left > 0; left -= 1) {
    const proposer = random.pick(ids.filter((id) => id !== previous || random.chance(1, 3)));
    // A ballot that offers nothing shows the proposer another majority, and leaves the accepted values as they are.
    if (!overlaps && offered.length > 1) adversary.move(proposer, "prepares", shuffled(ids, random, majority));
    adversary.move(proposer, "prepares", drawNodes(majority));
    // The rest of the previous offer arrives when a majority has promised to reject it.
    if (overlaps && previous !== undefined && previous !== proposer) adversary.move(previous, "offers", ids);
    // Another offer could make a premature decision come true.
    if (run.isOver || undecided().length < ids.length) break;
    disturb();
    const acceptors = drawNodes(random.chance(1, 8) ? majority : random.between(1, majority));
    adversary.move(proposer, random.pick(["offers", "offers", "reaches"]), acceptors);
    offered.push(...acceptors);
    disturb();
    previous = proposer;
  }
  for (const proposer of shuffled(undecided(), random).slice(0, 2)) {
    adversary.move(proposer, "wins", drawNodes(majority));
    disturb();
  }
}
