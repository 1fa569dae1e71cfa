/**
 * Five places for boards, whose cards an owner exchanges. A `World` checks one log with fixed founders. Here one cluster follows
 * another, boards run two releases, and the network never fails.
 */

import { foundingFormat } from "../../device/founding.ts";
import { contentLabels, formatMax } from "../../device/machine/labels.ts";
import type { Random } from "../../device/random.ts";
import type { ReplicaEvent, Wire } from "../../device/replica/host.ts";
import type { ReplicaOptions } from "../../device/replica/options.ts";
import { formatStorage } from "../../device/storage/index.ts";
import type { PeerMessage, Reply } from "../../device/transport/protocol.ts";
import type { Stamp } from "../../device/transport/stamp.ts";
import { SimBoard } from "../cluster/sim-board.ts";
import { BoardClock } from "../kernel/clock.ts";
import { goodDiskTiming, SimDisk } from "../kernel/disk.ts";
import { EventQueue } from "../kernel/queue.ts";
import type { Laws } from "../laws.ts";

/** The names of the boards. */
export const places: readonly string[] = ["pi-1", "pi-2", "pi-3", "pi-4", "pi-5"];
/** The name of every cluster on the rack. */
export const clusterName = "owned";
/** In microseconds. */
export const second = 1_000_000;

/** One founding, as the owner knows it. */
export type Era = { readonly founders: readonly string[] };

/** A card with its program and its `board.yaml`. */
export type Card = {
  readonly board: SimBoard;
  /** The lists in `board.yaml`. They change only while it is off. */
  readonly founders: string[];
  readonly boards: string[];
  /** The formats that other boards have reported during this boot. */
  readonly formats: Map<string, number>;
  /** Whether it runs the release before identities. Changes only while it is off. */
  isOlder: boolean;
  /** `null` until it is written for a cluster, or follows a leader. */
  era: Era | null;
};

/** Observes the cards. */
export type RackListener = {
  event(card: Card, event: ReplicaEvent | { readonly type: "doubted" }): void;
  received(card: Card, sender: Card): void;
  replied(card: Card, reply: Reply): void;
};

const olderFormat = foundingFormat - 1;

/** The cards in their places, and the network between them. */
export class Rack {
  readonly queue = new EventQueue();
  readonly #inserted = new Map<string, Card>();
  readonly #random: Random;
  readonly #laws: Laws;
  readonly #options: ReplicaOptions;
  readonly #listener: RackListener;
  #created = 0;

  constructor(random: Random, laws: Laws, options: ReplicaOptions, listener: RackListener) {
    this.#random = random;
    this.#laws = laws;
    this.#options = { ...options, storage: { labels: contentLabels } };
    this.#listener = listener;
    this.every(second, () => {
      for (const card of this.cards) this.#publishStatus(card);
    });
  }

  get cards(): readonly Card[] {
    return [...this.#inserted.values()];
  }

  cardAt(place: string): Card | undefined {
    return this.#inserted.get(place);
  }

  /** An empty card, which is in no place yet. */
  createCard(name: string, founders: readonly string[]): Card {
    const { queue } = this;
    this.#created += 1;
    const random = this.#random.fork(`card ${this.#created}`);
    const lists = { founders: [...founders], boards: [...places] };
    const ignore = (): void => undefined;
    const schedule = (delayUs: number, completion: () => void): void =>
      this.after(delayUs, () => {
        completion();
        board.arm();
      });
    const board = new SimBoard({
      name,
      index: places.indexOf(name),
      cluster: clusterName,
      ...lists,
      queue,
      clock: new BoardClock(0, random.between(0, second), 0),
      disk: new SimDisk({ schedule, random: random.fork("disk"), timing: goodDiskTiming }),
      wire: this.#createWire(() => card),
      random,
      options: this.#options,
      observer: {
        event: (event) => this.#onEvent(card, event),
        doubted: () => this.#listener.event(card, { type: "doubted" }),
        saving: ignore,
        saved: ignore,
        restored: ignore,
        applied: ignore,
        compacted: ignore,
      },
      laws: this.#laws,
      openPorts: () => null,
      createServiceMachines: () => [],
    });
    const card: Card = { board, ...lists, formats: new Map(), isOlder: false, era: null };
    return card;
  }

  /** A founder's card, as `--provision` of this or the older release prepares it. */
  provision(name: string, founders: readonly string[], isOlder = false): Card {
    const card = this.createCard(name, founders);
    card.isOlder = isOlder;
    const boot = { cluster: clusterName, board: name, member: name, ...(!isOlder && { founders }) };
    formatStorage(card.board.disk.mount(), boot, () => undefined);
    this.runFor(second / 20);
    return card;
  }

  /** Starts a card in its place. Returns the card that was there. */
  insert(card: Card): Card | undefined {
    const former = this.takeOut(card.board.name);
    this.#inserted.set(card.board.name, card);
    card.formats.clear();
    card.board.start();
    return former;
  }

  /** Cuts the power of a place, and takes its card out. */
  takeOut(place: string): Card | undefined {
    const card = this.#inserted.get(place);
    if (card === undefined) return undefined;
    this.#inserted.delete(place);
    card.board.end("off");
    card.board.disk.cutPower();
    for (const other of places) this.#deliver(other, ({ board }) => board.boardGone(place));
    return card;
  }

  takeOutAll(): readonly Card[] {
    return places.flatMap((place) => this.takeOut(place) ?? []);
  }

  runFor(durationUs: number): void {
    this.queue.runUntil(this.queue.nowUs + durationUs);
  }

  after(delayUs: number, action: () => void): void {
    this.queue.at(this.queue.nowUs + delayUs, action);
  }

  every(intervalUs: number, action: () => void): void {
    this.after(intervalUs, () => {
      action();
      this.every(intervalUs, action);
    });
  }

  #createWire(card: () => Card): Wire {
    return {
      send: (to, message) => this.#send(card(), to, message),
      reply: (_via, reply) => this.#listener.replied(card(), reply),
      takeRequests: () => undefined,
      publishStatus: () => this.#publishStatus(card()),
      formatOf: (other) => (card().isOlder ? olderFormat : card().formats.get(other)),
    };
  }

  #send(sender: Card, to: string, message: PeerMessage): void {
    const stamp = stampOf(sender);
    this.#deliver(to, (card) => {
      if (!card.boards.includes(sender.board.name)) return;
      card.board.receive(message, card.isOlder ? undefined : stamp);
      this.#listener.received(card, sender);
    });
  }

  #publishStatus(sender: Card): void {
    const { board, isOlder } = sender;
    const stamp = stampOf(sender);
    for (const other of places.filter((place) => place !== board.name)) {
      this.#deliver(other, (card) => {
        card.formats.set(board.name, isOlder ? olderFormat : formatMax);
        if (!card.isOlder && stamp !== undefined) card.board.replica?.stampReported(board.name, stamp);
      });
    }
  }

  /** Only the process that runs now gets a payload. */
  #deliver(place: string, receive: (card: Card) => void): void {
    const card = this.#inserted.get(place);
    const replica = card?.board.replica;
    this.after(second / 1_000, () => {
      if (card !== undefined && card.board.replica === replica) receive(card);
    });
  }

  /** A supervisor restarts a board that has stopped. */
  #onEvent(card: Card, event: ReplicaEvent): void {
    this.#listener.event(card, event);
    if (event.type !== "stopped") return;
    const { replica } = card.board;
    this.after(second / 2, () => {
      if (card.board.replica === replica) this.insert(card);
    });
  }
}

function stampOf({ board, isOlder }: Card): Stamp | null | undefined {
  return isOlder ? null : board.replica?.cards?.stamp;
}
