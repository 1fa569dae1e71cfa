/** Builds a board of a world, and connects it with the network, the invariants, the services and a supervisor. */

import { identityFormat } from "../../device/cluster-identity.ts";
import type { Random } from "../../device/random.ts";
import type { Observer, ReplicaEvent, Status, Wire } from "../../device/replica/host.ts";
import { type Done, formatStorage } from "../../device/storage/index.ts";
import type { Administration, PeerMessage, Reply, Request } from "../../device/transport/protocol.ts";
import type { Invariants } from "../checks/invariants.ts";
import { BoardClock } from "../kernel/clock.ts";
import { goodDiskTiming, SimDisk } from "../kernel/disk.ts";
import type { Fingerprint } from "../kernel/fingerprint.ts";
import type { EventQueue } from "../kernel/queue.ts";
import { lawful, withoutIdentity } from "../laws.ts";
import type { Network } from "../network/network.ts";
import type { BesideBoards } from "./beside-boards.ts";
import type { BoardLinks } from "./board-links.ts";
import type { Operator } from "./operator.ts";
import type { RunningServices } from "./running-services.ts";
import { SimBoard } from "./sim-board.ts";
import { type AllDisks, foreignIdentity, hasForeignData, type WorldSettings } from "./world-settings.ts";

/** What travels over the network of a world. */
export type WorldPayloads = {
  readonly raft: PeerMessage;
  readonly request: Request | Administration;
  readonly reply: Reply;
  readonly status: Status;
};

/** The parts of the world that a board uses. The network and the services are created after the boards. */
type Host = AllDisks & {
  readonly queue: EventQueue;
  readonly nowUs: number;
  readonly invariants: Invariants;
  readonly operator: Operator;
  readonly network: Network<WorldPayloads>;
  readonly links: BoardLinks | undefined;
  readonly services: RunningServices;
  readonly besideBoards: BesideBoards;
  board(name: string): SimBoard;
  crash(name: string): void;
  start(name: string): void;
};

/** A `Via` holds the broker and the client in one number. */
export const viaBase = 65_536;
/** The route of a client on the board's own machine. */
export const besideVia = viaBase - 1;
/** The wall clock at the start of every run: a day in 2026. */
const epochUs = 1_780_000_000_000_000;
const supervisorRestartUs = 1_000_000;
/** A new cluster stores its identity before any command, and no command needs a higher label. */
const labels = { max: identityFormat, ofCommand: (): number => 1, ofSnapshot: (): number => 1 };

/** One board and its connections. */
export class BoardWiring {
  readonly board: SimBoard;
  readonly #world: Host;
  readonly #settings: WorldSettings;
  readonly #fingerprint: Fingerprint;
  /** The completions of disk operations while `format` runs; otherwise `null`. */
  #instant: (() => void)[] | null = null;

  constructor(world: Host, settings: WorldSettings, fingerprint: Fingerprint, index: number, random: Random) {
    const { bench, replica, laws = lawful, differences } = settings;
    const names = bench.boards.map(({ name }) => name);
    const name = names[index] ?? "";
    const storage = settings.founding === null ? { ...replica.storage, labels } : replica.storage;
    this.#world = world;
    this.#settings = settings;
    this.#fingerprint = fingerprint;
    this.board = new SimBoard({
      name,
      index,
      cluster: bench.cluster,
      founders: names,
      boards: names,
      queue: world.queue,
      // Boards start at different times, so their clocks differ.
      clock: new BoardClock(0, random.between(0, 1_000_000), epochUs + random.between(0, 100_000)),
      disk: new SimDisk({
        schedule: (delayUs, completion) => this.#schedule(delayUs, completion),
        random: random.fork("disk"),
        timing: settings.disk ?? goodDiskTiming,
      }),
      wire: this.#createWire(index),
      random: random.fork("replica"),
      options: { ...replica, storage, quotaBytes: differences?.quotaBytes[name] ?? replica.quotaBytes },
      observer: this.#createObserver(),
      laws: settings.predatesIdentities ? withoutIdentity(laws) : laws,
      createServiceMachines: (board) => world.services.parts.flatMap((part) => part.createMachine?.(board) ?? []),
      openPorts: (board) => world.services.openPorts(board),
      onTurn: settings.onTurn,
    });
  }

  /** Formats the board's disk. This takes no virtual time. */
  format(): void {
    const { name, disk } = this.board;
    this.#instant = [];
    const { bench, founding: id = "1" } = this.#settings;
    const done: Done<null> = (result) => {
      if (!result.ok) throw new Error(`The simulated disk of ${name}: ${result.error.message}`);
    };
    const owner = {
      cluster: bench.cluster,
      board: name,
      member: name,
      ...(id !== null && { founders: bench.boards.map((board) => board.name) }),
    };
    formatStorage(disk.mount(), owner, done, id === null ? undefined : { id });
    // A completion may add others, which this loop reaches too.
    for (const complete of this.#instant) complete();
    this.#instant = null;
  }

  /** `null` while the board runs with the data directory of another world. It may then restore and send anything, but save nothing. */
  get #invariants(): Invariants | null {
    const { founding, predatesIdentities } = this.#settings;
    const isForeign = hasForeignData(this.board) && founding !== foreignIdentity && !predatesIdentities;
    return isForeign ? null : this.#world.invariants;
  }

  /** Schedules the completion of a disk operation. */
  #schedule(delayUs: number, completion: () => void): void {
    if (this.#instant !== null) {
      this.#instant.push(completion);
      return;
    }
    const { board } = this;
    const { queue } = this.#world;
    queue.at(queue.nowUs + delayUs, () => {
      board.whenAwake(() => {
        completion();
        board.arm();
        const broken = this.#settings.checkDurable?.(board, this.#world);
        if (broken) this.#world.invariants.report(broken.invariant, board.name, broken.detail);
      });
    });
  }

  #createWire(index: number): Wire {
    const world = this.#world;
    const { watch } = this.#settings;
    return {
      send: (to, message) => {
        this.#invariants?.sent(this.board, message);
        watch?.sent?.(message);
        if (world.links) world.links.outboxOf(this.board).send(to, message);
        else world.network.sendRaft(index, world.board(to).index, message, this.board.replica?.guard?.stamp);
      },
      reply: (via, reply) => {
        world.invariants.replied(this.board, reply);
        world.operator.replied(reply, this.board);
        if (via === besideVia) world.besideBoards.reply(this.board, reply);
        else world.network.reply(index, Math.floor(via / viaBase), via % viaBase, reply);
      },
      takeRequests: (wanted) => world.network.subscribeRequests(index, wanted),
      publishStatus: (status) => {
        world.network.publishStatus(index, status);
        this.board.ports?.driver.leaderChanged();
      },
      forwardReply: (reply) => this.board.ports?.driver.reply(reply),
    };
  }

  #createObserver(): Observer {
    const world = this.#world;
    const { invariants } = world;
    const { watch } = this.#settings;
    return {
      event: (event) => this.#onEvent(event),
      saving: (save) => {
        if (this.#invariants === null)
          invariants.report(
            "a card of another cluster is kept out",
            this.board.name,
            "it changes the other cluster's data on its disk",
          );
        invariants.saving(this.board, save);
        watch?.saving?.(this.board.name);
      },
      saved: (saveId) => invariants.saved(this.board, saveId),
      restored: (snapshot) => {
        this.#invariants?.restored(this.board, snapshot);
        this.board.ports?.driver.restored();
        watch?.snapshot?.(this.board.name);
      },
      applied: (entry, applied) => {
        invariants.applied(this.board, entry, applied);
        if (applied === null) return;
        watch?.applied?.(this.board.name, entry);
        for (const part of world.services.parts) part.applied?.(this.board, entry.index, applied);
        this.board.ports?.driver.applied(entry.index, applied);
      },
      compacted: (snapshot) => {
        invariants.compacted(this.board, snapshot);
        watch?.snapshot?.(this.board.name);
      },
      doubted: (detail) => this.#invariants?.doubted(this.board, detail),
      sessionActive: (session, silentUs) => {
        for (const part of world.services.parts) part.sessionActive?.(session, silentUs);
      },
    };
  }

  #onEvent(event: ReplicaEvent): void {
    const { board } = this;
    this.#invariants?.event(board, event);
    this.#fingerprint.mixNumber(board.index);
    this.#fingerprint.mixText(event.type);
    this.#settings.onEvent?.({ atUs: this.#world.nowUs, kind: "board", board: board.name, event });
    if (event.type === "stopped") this.#restartLater();
  }

  /** Ends the process of a stopped replica and restarts it after a delay, as a supervisor does. */
  #restartLater(): void {
    const { board } = this;
    const world = this.#world;
    const boot = board.boots;
    world.queue.at(world.nowUs, () => {
      if (board.boots === boot) world.crash(board.name);
    });
    world.queue.at(world.nowUs + supervisorRestartUs, () => {
      if (board.boots === boot && board.state === "crashed") world.start(board.name);
    });
  }
}
