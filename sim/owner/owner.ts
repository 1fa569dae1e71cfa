/** The owner of a rack, and the steps that all its actions share. */

import { type Configuration, isJoint } from "../../device/raft/index.ts";
import { type Random, shuffled } from "../../device/random.ts";
import type { ReplicaOptions } from "../../device/replica/options.ts";
import type { Laws } from "../laws.ts";
import { Ledger } from "./ledger.ts";
import { type Card, places, Rack, second } from "./rack.ts";

/** Ends a trial at its first broken invariant, which the ledger has. */
export class TrialEnded extends Error {}

const settleWithinUs = 20 * second;

/** One rack over one trial. */
export class Owner {
  readonly random: Random;
  readonly laws: Laws;
  readonly ledger = new Ledger();
  readonly rack: Rack;
  /** The former cards. Any of them may return. */
  readonly drawer: Card[] = [];
  /** The places that have had a card since the last founding. */
  readonly used = new Set<string>();
  /** What the owner has done, for the message of a failure. */
  readonly story: string[] = [];

  constructor(random: Random, laws: Laws, options: ReplicaOptions) {
    this.random = random;
    this.laws = laws;
    this.rack = new Rack(random.fork("rack"), laws, options, this.ledger);
    this.rack.every(second / 5, () => this.ledger.work(this.rack.cards));
  }

  /** The places with a card. Between two actions, these are the voters. */
  get members(): readonly string[] {
    return places.filter((place) => this.rack.cardAt(place) !== undefined);
  }

  get leader(): Card | undefined {
    return this.rack.cards.find(({ board }) => board.status?.role === "leader");
  }

  /** The leader's configuration, unless a change is in progress. */
  get configuration(): Configuration | null {
    const raft = this.leader?.board.replica?.raft;
    return raft && raft.configurationIndex <= raft.commitIndex && !isJoint(raft.configuration)
      ? raft.configuration
      : null;
  }

  /** Three to five places. */
  drawPlaces(): readonly string[] {
    return shuffled(places, this.random, this.random.pick([3, 3, 4, 5])).toSorted();
  }

  /** Starts the cards of a new cluster, which must have these keys. */
  found(cards: readonly Card[], promised: readonly string[]): void {
    this.ledger.begin({ founders: cards.map(({ board }) => board.name) }, promised);
    this.used.clear();
    for (const card of cards) card.era = this.ledger.era;
    this.start(cards);
  }

  /** Starts cards in a random order, with pauses. */
  start(cards: readonly Card[]): void {
    for (const card of shuffled(cards, this.random)) {
      this.used.add(card.board.name);
      this.rack.insert(card);
      this.pause();
    }
  }

  /** Lets between a millisecond and two seconds pass, so that the next step may hit any phase of the last one. */
  pause(): void {
    this.rack.runFor(this.random.between(1_000, this.random.pick([10_000, 100_000, second / 2, 2 * second])));
  }

  /** In half of the calls, some or all boards soon lose their power for a while. */
  mayInterrupt(): void {
    if (this.random.chance(1, 2)) return;
    this.pause();
    const { members, random, rack } = this;
    this.start(
      shuffled(members, random, random.between(1, members.length + 1)).flatMap((place) => rack.takeOut(place) ?? []),
    );
  }

  /** Waits until the boards in the rack are the voters, have all writes, and have seen each other's statuses. */
  settle(): void {
    const { rack, ledger } = this;
    const before = ledger.promised.length;
    const votes = ({ board }: Card) => this.configuration?.voters.includes(board.status?.member ?? "") === true;
    this.until(() => ledger.promised.length > before && rack.cards.every(votes));
    const keys = [...ledger.promised];
    const commitIndex = this.leader?.board.status?.commitIndex ?? 0;
    this.until(() => rack.cards.every(({ board }) => (board.status?.appliedIndex ?? 0) >= commitIndex));
    for (const card of rack.cards) ledger.checkKeys(card, keys);
    rack.runFor(1.2 * second);
    this.until(() => this.leader !== undefined);
  }

  /** Throws `TrialEnded` if an invariant is broken, or the condition does not come true. */
  until(condition: () => boolean): void {
    const { rack, ledger } = this;
    const untilUs = rack.queue.nowUs + settleWithinUs;
    while (ledger.broken === null) {
      if (condition()) return;
      rack.runFor(second / 10);
      const [first] = rack.cards;
      if (first !== undefined && rack.queue.nowUs > untilUs)
        ledger.report("a cluster outlasts its owner's actions", first, rack.cards.map(describe).join(", "));
    }
    throw new TrialEnded();
  }
}

function describe({ board: { status, replica } }: Card): string {
  return `${status?.member} is ${replica?.waiting.doubtedBy ? "doubted" : status?.role} at ${status?.appliedIndex}`;
}
