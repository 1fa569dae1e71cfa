/** The network of a stage: groups of nodes, one-way cuts, and messages that are lost, late or repeated. */

import { stringifyExact } from "../../../device/node/exact-json.ts";
import { type Random, shuffled } from "../../../device/random.ts";
import type { Bench } from "../../../hardware/model.ts";
import type { Flight, NodeWorld } from "../../../sim/nodes/nodes.ts";
import type { ClusterView } from "./cluster-view.ts";
import { Reordering } from "./reordering.ts";

/** How many different messages to a node are repeated: its first ones, and as many of its last ones. */
const repeatedMax = 40;
const replayedPerType = 8;
const repeatEveryUs = 50;

/** The state of all cables. The bench must have one between every two nodes. */
export class StageNetwork {
  /** Whether every message arrives twice. */
  isDoubling = false;
  /** How late noise makes a message at most; `null` without noise. */
  noiseUs: number | null = null;
  /** How much longer than usual every message takes. */
  delayUs = 0;
  /** Selects messages that are lost. Set only while an audit steers an election. */
  loses: ((flight: Flight) => boolean) | null = null;
  readonly #world: NodeWorld;
  readonly #bench: Bench;
  readonly #random: Random;
  /** Nodes reach each other if they are in the same group. Those without an item form a group too. */
  readonly #groups = new Map<string, readonly string[]>();
  readonly #oneWay = { mute: new Set<string>(), deaf: new Set<string>() };
  /** By cable: the direction that is cut. */
  readonly #cuts = new Map<string, string>();
  /** The nodes to which (`late`), and from which (`slow`), messages are held. */
  readonly #holding = { late: new Set<string>(), slow: new Set<string>() };
  #held: Flight[] = [];
  /** `null` unless messages overtake each other. */
  #reordering: Reordering | null = null;
  /** The kinds of message of which one was dropped, with sender and receiver. `null` unless first ones are dropped. */
  #dropped: Set<string> | null = null;
  /** The messages that may be repeated. */
  readonly #sent: Flight[] = [];

  constructor(world: NodeWorld, bench: Bench, random: Random) {
    this.#world = world;
    this.#bench = bench;
    this.#random = random;
  }

  /** Whether a fault is active with which even a correct Raft may make no progress. */
  get isDisturbed(): boolean {
    if (this.noiseUs !== null || this.#reordering !== null || this.#dropped !== null) return true;
    if (this.#holding.slow.size > 0 && this.majority().some((node) => this.#holding.slow.has(node))) return true;
    return this.#holding.late.size + this.#oneWay.mute.size + this.#oneWay.deaf.size > 0;
  }

  /** All nodes, running or not. */
  get nodes(): readonly string[] {
    return this.#bench.boards.map(({ name }) => name);
  }

  /** The running nodes of the group that has a majority of all; empty if none has. */
  majority(): readonly string[] {
    const { nodes } = this;
    const alive = nodes.filter((node) => this.#world.isAlive(node));
    const groups = alive.map((node) => alive.filter((other) => this.#groups.get(other) === this.#groups.get(node)));
    return groups.find((group) => 2 * group.length > nodes.length) ?? [];
  }

  /** Lets these nodes reach each other, and no others. */
  separate(nodes: readonly string[]): void {
    for (const node of nodes) this.#groups.set(node, nodes);
    this.#setCables();
  }

  /** Cuts the direction from these nodes (`mute`), or to them (`deaf`). */
  cutOneWay(kind: "mute" | "deaf", nodes: readonly string[]): void {
    for (const node of nodes) this.#oneWay[kind].add(node);
    this.#setCables();
  }

  /** Holds the messages to these nodes (`late`), or from them (`slow`), until `release`. */
  hold(kind: "late" | "slow", nodes: readonly string[]): void {
    for (const node of nodes) this.#holding[kind].add(node);
  }

  release(): void {
    for (const each of Object.values(this.#holding)) each.clear();
    for (const flight of this.#held) this.#world.travel(flight);
    this.#held = [];
  }

  /** Lets messages overtake each other until `heal`. */
  reorder(view: ClusterView): void {
    this.#reordering ??= new Reordering(this.#random, view);
  }

  /** Drops the first message of each kind until `heal`, and so finds what a node sends only once. */
  dropFirsts(): void {
    this.#dropped = new Set();
  }

  /** Ends all faults. */
  heal(): void {
    for (const each of [this.#groups, this.#oneWay.mute, this.#oneWay.deaf]) each.clear();
    this.isDoubling = false;
    this.noiseUs = null;
    this.#dropped = null;
    this.#setCables();
    this.#held.push(...(this.#reordering?.held ?? []));
    this.#reordering = null;
    this.release();
  }

  /** Delivers copies of earlier messages to a node, the newest first. They have passed all cables already. */
  repeat(node: string): void {
    const all = distinct(this.#sent.filter(({ message, arrivedUs }) => message.dest === node && arrivedUs !== null));
    this.#deliverCopies(all.filter((_, place) => place < repeatedMax || place >= all.length - repeatedMax).reverse());
  }

  /** Delivers a sample of each type of message that was ever sent to a node, lost ones too, in a random order. */
  replay(node: string): void {
    const all = distinct(this.#sent.filter(({ message }) => message.dest === node));
    const byType = Map.groupBy(shuffled(all, this.#random), ({ message }) => message.body.type);
    const sample = [...byType.values()].flatMap((flights) => flights.slice(0, replayedPerType));
    this.#deliverCopies(shuffled(sample, this.#random));
  }

  /** The latest message of each type from each of these nodes to each other node of the majority. */
  latestFrom(senders: readonly string[]): readonly Flight[] {
    const receivers = this.majority().filter((node) => !senders.includes(node));
    const sent = this.#sent.filter(({ by, message }) => senders.includes(by) && receivers.includes(message.dest));
    const keyOf = ({ by, message }: Flight) => `${by} ${message.dest} ${message.body.type}`;
    return [...new Map(sent.map((flight) => [keyOf(flight), flight])).values()];
  }

  /** Sends a message between two nodes on its way. */
  carry(flight: Flight, isFromLeader: boolean): void {
    const world = this.#world;
    const random = this.#random;
    const { noiseUs } = this;
    // Raft does not promise that a client's request, which a follower forwards, takes effect only once.
    const mayRepeat = isFromLeader || !/key/i.test(JSON.stringify(flight.message.body));
    if (mayRepeat) this.#sent.push(flight);
    if (this.#holding.late.has(flight.message.dest) || this.#holding.slow.has(flight.by)) this.#held.push(flight);
    else if (this.#isLost(flight)) flight.lost = "noise";
    else {
      const isTwice = mayRepeat && (this.isDoubling || (noiseUs !== null && random.chance(15, 100)));
      for (const each of isTwice ? [flight, world.depart(flight.message, flight.by)] : [flight]) {
        if (noiseUs === null || random.chance(3, 4)) this.#travel(each);
        else world.soon(random.between(0, noiseUs), () => world.travel(each));
      }
    }
  }

  #isLost(flight: Flight): boolean {
    if (this.loses?.(flight) || (this.noiseUs !== null && this.#random.chance(15, 100))) return true;
    if (this.#dropped === null) return false;
    const { dest, body } = flight.message;
    // One type of message may carry either entries or a snapshot.
    const kind = JSON.stringify([flight.by, dest, body.type, Object.keys(body).sort()]);
    const isFirst = !this.#dropped.has(kind);
    this.#dropped.add(kind);
    return isFirst;
  }

  #travel(flight: Flight): void {
    const world = this.#world;
    if (this.delayUs > 0) world.soon(this.delayUs, () => world.travel(flight));
    else for (const each of this.#reordering?.pass(flight) ?? [flight]) world.travel(each);
  }

  #deliverCopies(flights: readonly Flight[]): void {
    const world = this.#world;
    for (const [place, { message, by }] of flights.entries()) {
      world.soon((place + 1) * repeatEveryUs, () => world.deliver(world.depart(message, by)));
    }
  }

  #setCables(): void {
    const { mute, deaf } = this.#oneWay;
    const isCut = (from: string, to: string) =>
      this.#groups.get(from) !== this.#groups.get(to) || mute.has(from) || deaf.has(to);
    for (const { name, ends } of this.#bench.cables) {
      const [there, back] = [isCut(ends[0].node, ends[1].node), isCut(ends[1].node, ends[0].node)];
      const direction = there && back ? "both" : there ? "fromFirstEnd" : back ? "fromSecondEnd" : undefined;
      if (direction === this.#cuts.get(name)) continue;
      if (this.#cuts.delete(name)) this.#world.heal(name);
      if (direction === undefined) continue;
      this.#cuts.set(name, direction);
      this.#world.cut(name, direction);
    }
  }
}

/** Keeps the latest of the messages that differ only in their numbers, at the place of the first. */
function distinct(flights: readonly Flight[]): readonly Flight[] {
  const keyOf = ({ by, message }: Flight) => stringifyExact([by, { ...message.body, msg_id: 0, in_reply_to: 0 }]);
  return [...new Map(flights.map((flight) => [keyOf(flight), flight])).values()];
}
